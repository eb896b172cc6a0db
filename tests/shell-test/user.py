# SPDX-License-Identifier: GPL-2.0
"""Run make as an ordinary user.

That user may be unable to reach root's tree and cache, and would need minutes to build everything
again. So root builds, and the user gets a home with a copy of the results. tests/readme/check
tests that an ordinary user can build.
"""

import contextlib
import os
import subprocess
import tempfile
from pathlib import Path

UID = '65534'
APPLICATIONS = ('examples', 'userspace/man', 'userspace/python', 'build/etcdctl',
                'build/userspace/libpaxosnl.so.0', 'build/userspace/paxos-kv')


def run(top, *words):
    return subprocess.run(words, cwd=top, check=True, stdout=subprocess.PIPE, text=True).stdout


def fill_home(top, home, joined):
    tree, cache = home / 'paxos', home / '.cache/paxos'
    run(top, 'scripts/prepare', 'applications' if joined else 'paxosctl')
    kernel = Path(run(top, 'tests/vm/kernel', 'stock-6.12').strip())
    release = (kernel / 'release').read_text().strip()

    tree.mkdir()
    cache.mkdir(parents=True)
    run(top, 'cp', '-rL', '--parents', 'Makefile', 'scripts', 'tests/vm', 'userspace/completion',
        'build/userspace/paxosctl', f'build/{release}/paxos.ko',
        *(APPLICATIONS if joined else ()), tree)
    run(top, 'cp', '-a', kernel, *kernel.parent.glob('qemu-*'), cache)
    (tree / 'scripts/prepare').write_text('#!/bin/sh\n')
    (tree / 'tests/vm/kernel').write_text(f'#!/bin/sh\necho {cache / kernel.name}\n')
    run(top, 'chown', '-hR', f'{UID}:{UID}', home)
    return tree


@contextlib.contextmanager
def ordinary_make(top, joined=False):
    """Yields the command that stands for "make" in that tree."""
    if os.geteuid() != 0:
        yield ['make', '-s', '-C', str(top)]
        return
    # TMPDIR may be out of the user's reach, too.
    with tempfile.TemporaryDirectory(prefix='paxos-shell.', dir='/var/tmp') as home:
        tree = fill_home(top, Path(home), joined)
        yield ['setpriv', '--reuid', UID, '--regid', UID, '--clear-groups',
               'env', '-i', '-C', str(tree), f'HOME={home}', 'PATH=/usr/bin:/bin', 'TERM=dumb',
               'make', '-s']
