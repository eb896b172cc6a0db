# SPDX-License-Identifier: GPL-2.0
"""Each abbreviation of an option that a release has taken keeps its meaning, in all programs."""

import os
import pathlib
import re
import shutil
import subprocess
import sys

import ktap
from gateway import PATIENCE

TOP = pathlib.Path(__file__).parents[2]
ENV = os.environ | {"PYTHONPATH": f"{TOP}/userspace/python",
                    "LD_LIBRARY_PATH": os.path.dirname(shutil.which("paxosctl"))}

# The options that each release has added. "=" marks those with a value.
KV = {
    "0.3": """listen= advertise= name= data= insecure max-connections= progress-interval= cert= key=
              ca= endpoint= from-cert= from-key= from-ca= set= show import= drop-import help
              version""",
    "0.4": """etcd-version= token-ttl= user= password-file= from-user= from-password-file=
              reset-root= check=""",
    "0.5": "token-idle= to-cert= to-key= to-ca= to-user= to-password-file= export=",
    "0.6": "skip-hash-check",
    "0.8": "listen-failover=",
    "0.9": "lower-revision crl= keep-ports=",
}
CTL = {"0.1": "all batch= help json netns= pretty statistics timestamp Version", "0.5": "version"}
EXAMPLE = {"0.2": "address= port= timeout= help"}


def abbreviations(added: dict[str, str], name: str) -> set[str]:
    names, taken = [], set()
    for options in added.values():
        names += options.replace("=", "").split()
        taken |= {name[:n] for n in range(1, len(name))
                  if [other for other in names if other.startswith(name[:n])] == [name]}
    return taken


def check(program: list[str], added: dict[str, str], with_value: str, without: str) -> None:
    """The two patterns use an option wrongly, so that the error says which one it is."""
    def answer(words: str) -> str:
        return subprocess.run([*program, *words.split()], env=ENV, text=True, timeout=PATIENCE,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    patterns = {option.rstrip("="): with_value if option.endswith("=") else without
                for option in " ".join(added.values()).split()}
    unlisted = set(re.findall(r"--(\w[\w-]*)", answer("--help"))) - set(patterns)
    assert not unlisted, f"add {unlisted} to this test, under the coming release"
    wanted = {name: answer(pattern.format(name)) for name, pattern in patterns.items()}
    assert len(set(wanted.values())) == len({name.lower() for name in wanted}), wanted
    lost = {short: name for name, pattern in patterns.items()
            for short in abbreviations(added, name)
            if answer(pattern.format(short)) != wanted[name]}
    assert not lost, lost


def paxos_kv_keeps_its_abbreviations() -> None:
    check(["paxos-kv"], KV, "--{}=", "--{0} --{0}")


def paxosctl_keeps_its_abbreviations() -> None:
    check(["paxosctl"], CTL, "--{}", "--{}=x")


def example_keeps_its_abbreviations() -> None:
    check([sys.executable, "-B", f"{TOP}/examples/sqlite_http.py"], EXAMPLE, "--{}", "--{}=x")


ktap.run([paxos_kv_keeps_its_abbreviations, paxosctl_keeps_its_abbreviations,
          example_keeps_its_abbreviations])
