# SPDX-License-Identifier: GPL-2.0
"""abi_tests.py BUILD TREE NAME...: run tests of release 0.2's python.py, from TREE, in sandboxes.

That file made its faults by files that a simulated group looked at.
"""
import sys
from pathlib import Path

path = Path(sys.argv[2], 'userspace/tests/python.py')
old = {'__file__': str(path)}
exec(path.read_text().removesuffix('main()\n'), old)
import python_group as group  # noqa: E402


class Fault:
    def __init__(self, name):
        kind, node = name.split('.')
        self.touch = lambda: group.fault({'cut': 'cut', 'deaf': 'lag'}[kind], int(node))


class State:
    def __truediv__(self, name):
        return Fault(name)


old.update(at=group.at, trim=group.trim, state=State())
group.main(old, sys.argv[3:])
