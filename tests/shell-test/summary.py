# SPDX-License-Identifier: GPL-2.0
"""Give "trace" events that a real run produces only by chance. A script stands in for paxosctl."""

import os
import subprocess
import tempfile
from pathlib import Path

FIG, ODD, LONG, OPEN, CLOSE = (f'{digit}e{"0" * 14}' for digit in '12345')

# Node 1 has crashed, and only node 3 has learned all values.
PAXOSCTL = rf"""#!/bin/sh
case $* in
'-n n1 '*) exit 1 ;;
*'group show') printf '%s\n' 'demo id 7 node 2' '    voters 3' 'kv id 4000000000 node 2' ;;
'-n n2 log show demo stale from 3') echo '3 hash 0 client {FIG} sequence 1 value 3 "fig"' ;;
'-n n3 log show demo stale from 3') cat <<'END' ;;
3 hash 0 client {FIG} sequence 1 value 3 "fig"
4 hash 0 client {ODD} sequence 1 value 9 "%s & @ \"\\"
5 hash 0 client {LONG} sequence 1 value 30000 "{'x' * 30000}"
6 hash 0 client {CLOSE} sequence 1 close
END
esac
"""


def message(ms, sender, node, kind, client=None, **fields):
    fields = {'group': 7, 'sender': sender, 'type': kind, 'node': node, 'ballot': '2.1',
              'instance': 3, 'entries': int(bool(client)), 'client': client or '0' * 16,
              'sequence': int(bool(client)), 'voted': '0.0', 'promised': '0.0', 'refusal': 'none',
              **fields}
    words = ' '.join(f'{name}={value}' for name, value in fields.items())
    return f'  sh-9  [000] ..s1.  {10 + ms / 1000:.6f}: paxos_receive: {words}'


# Each event comes with the line that it begins, if any.
EVENTS = (
    (message(0, 1, 2, 'prepare'), '0.0 4x 1 -> 2,3 PREPARE ballot 2.1 instance 3'),
    (message(1, 1, 3, 'prepare'), None),
    (message(2, 3, 1, 'promise', FIG, voted='1.3'),
     '2.0 2,3 -> 1 PROMISE ballot 2.1 instance 3, voted for "fig" at 1.3'),
    (message(3, 2, 1, 'promise', FIG, voted='1.3'), None),
    (message(4, 1, 2, 'prepare'), None),
    (message(5, 1, 3, 'prepare'), None),
    (message(6, 2, 1, 'promise', FIG),
     '6.0 2 -> 1 PROMISE ballot 2.1 instance 3, has learned "fig"'),
    (message(7, 2, 1, 'refused', refusal='ballot', promised='2.3'),
     '7.0 2 -> 1 REFUSED ballot 2.1 instance 3, has promised 2.3'),
    (message(8, 3, 1, 'refused', refusal='full'),
     '8.0 3 -> 1 REFUSED ballot 2.1 instance 3, cause: full'),
    (message(10, 1, 2, 'accept', ODD), r'10.0 1 -> 2 ACCEPT ballot 2.1 instance 3, "%s & @ \"\\"'),
    (message(11, 1, 3, 'accept', LONG, entries=3),
     f'11.0 1 -> 3 ACCEPT ballot 2.1 instance 3, "{"x" * 20}"... and 2 more'),
    (message(12, 1, 2, 'accept', OPEN),
     f'12.0 1 -> 2 ACCEPT ballot 2.1 instance 3, client {OPEN} sequence 1'),
    (message(13, 1, 3, 'accept', CLOSE), '13.0 1 -> 3 ACCEPT ballot 2.1 instance 3, close'),
    (message(14, 1, 2, 'accept', entries=1), '14.0 1 -> 2 ACCEPT ballot 2.1 instance 3, no-op'),
    (message(200, 1, 3, 'accept', entries=1), '200.0 1 -> 3 ACCEPT ballot 2.1 instance 3, no-op'),
    (message(201, 1, 2, 'prepare', group=4000000000),
     '201.0 kv: 1 -> 2 PREPARE ballot 2.1 instance 3'),
    ('', None),
    (message(300, 1, 2, 'prepare'), '300.0 1 -> 2 PREPARE ballot 2.1 instance 3'),
    ('', None),
)


def check_summary(top):
    with tempfile.TemporaryDirectory() as directory:
        paxosctl = Path(directory, 'paxosctl')
        paxosctl.write_text(PAXOSCTL)
        paxosctl.chmod(0o755)
        output = subprocess.check_output(
            ['mawk', '-W', 'interactive', '-f', top / 'scripts/shell-guest/bin/trace.awk'],
            input=''.join(event + '\n' for event, _ in EVENTS), text=True,
            env={'NODES': '3', 'PATH': f'{directory}:{os.environ["PATH"]}'})
    lines = [' '.join(line.split()) for line in output.splitlines()]
    assert lines == [f'{line} softirq' for _, line in EVENTS if line], output
