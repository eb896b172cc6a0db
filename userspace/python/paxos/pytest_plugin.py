# SPDX-License-Identifier: LGPL-2.1-or-later
"""The fixture paxos_sandbox. pytest loads this module itself if the package is installed."""
from __future__ import annotations

from collections.abc import Iterator

import pytest

from .testing import Sandbox


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        'markers', 'paxos_sandbox(nodes=3, group="demo", ...): the arguments of the sandbox')


@pytest.fixture
def paxos_sandbox(request: pytest.FixtureRequest) -> Iterator[Sandbox]:
    """A new group for each test, see paxos.testing.Sandbox."""
    marker = request.node.get_closest_marker('paxos_sandbox')
    with Sandbox(*marker.args, **marker.kwargs) if marker else Sandbox() as sandbox:
        yield sandbox
