# SPDX-License-Identifier: GPL-2.0
"""Install packages that have services, where only one test sees them."""

import os
import subprocess
import sys
import tempfile

import ktap

INSTALL = """mount -t tmpfs none $0
mount -t tmpfs none /run
for dir in etc usr var; do
    mkdir $0/$dir $0/$dir.work
    mount -t overlay -o lowerdir=/$dir,upperdir=$0/$dir,workdir=$0/$dir.work none /$dir
done
umount --lazy $0
echo 127.0.0.1 localhost >/etc/hosts
install /dev/stdin /usr/sbin/policy-rc.d <<<$'#!/bin/sh\\nexit 101'
groupadd --force --system paxos-kv-clients
DEBIAN_FRONTEND=noninteractive "$@" --no-download"""


def install():
    """The test's arguments are the command of apt. Without them, the test is skipped."""
    if not sys.argv[1:]:
        raise ktap.Skip("the packages add users, and so this test needs root")
    assert os.environ.get("ISOLATED"), "the mounts need the namespaces of tests/kv/run"
    with tempfile.TemporaryDirectory() as home:
        subprocess.run(["bash", "-ec", INSTALL, home, *sys.argv[1:]], check=True,
                       stdout=subprocess.DEVNULL)
