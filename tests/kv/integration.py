# SPDX-License-Identifier: GPL-2.0
"""etcd's own integration tests, with paxos-kv in place of the servers that they embed.

    integration.py GO

GO is the folder that scripts/gopath prints. The tests are copied from there, without the
declarations that need etcd's server, and are compiled with the files in "adapter". Each runs in a
process and a network of its own. CASE=REGEX selects tests, and CASE=NAME also an excused one.
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

import ktap

GO = pathlib.Path(sys.argv[1])
ETCD = GO / "path/src/go.etcd.io/etcd/tests"
ADAPTER = pathlib.Path(__file__).with_name("adapter")
WORK = pathlib.Path(__file__).resolve().parents[2] / "build/kv-integration"
COPY = WORK / "src/go.etcd.io/etcd/tests/v3"

# For each package, its files of tests without "_test.go".
TESTS = {
    "integration": "v3_alarm v3_auth v3_election v3_grpc v3_grpc_inflight v3_health v3_kv v3_lease "
                   "v3_stm v3_watch v3election_grpc v3lock_grpc util",
    "integration/clientv3": "kv maintenance mirror mirror_auth namespace ordering_kv ordering_util "
                            "role txn user watch watch_fragment",
    "integration/clientv3/lease": "lease leasing",
    "integration/clientv3/experimental/recipes": "v3_barrier v3_double_barrier v3_lock v3_queue",
}
HELPERS = ["bridge.go", "cluster.go", "cluster_direct.go", "testing.go", "clientv3/util.go"]
# The adapter replaces all other declarations of etcd's cluster.go.
KEPT = {"const", "var", "ClusterConfig", "ClusterV3", "NewClusterV3", "NewClientV3", "grpcAPI",
        "WaitClientV3", "makeClients", "MakeSingleNodeClients", "MakeMultiNodeClients",
        "CloseClients", *(f"ClusterV3.{name}" for name in (
            "TakeClient", "Terminate", "RandClient", "Client", "ClusterClient", "NewClientV3"))}
DROPPED = {"BeforeTest", "NewEmbedConfig", "mustUnsafePutLease", "leaseIdToBytes",
           "hashTestCase", "testV3LeaseTimeToLiveWithLeaderChanged"}
KNOBS = re.compile(r'"go\.etcd\.io/etcd/server/v3/(?:\S*/)?(embed|v3rpc)"')

# gofmt has put the end of each declaration into the first column.
DECLARATION = re.compile(r"^(func|type|var|const) (?:\(\w+ \*?(\w+)\) )?(\w*)"
                         r"(?:.*[{(]\n(?:.*\n)*?[})]\n|.*\n)", re.M)
IMPORT = re.compile(r'^\t(?:(\w+) )?"(.*)"\n', re.M)
# Other packages have the name of their folder.
PACKAGES = {"go.etcd.io/etcd/client/v3": "clientv3",
            "go.etcd.io/etcd/client/v3/experimental/recipes": "recipe"}


def read_excuses():
    rows = [line.split(None, 2) for line in (ADAPTER / "excused").read_text().splitlines()
            if line and not line.startswith("#")]
    assert all(re.fullmatch(r"internals|etcd|fragment|E([1-9]|1[0-7])|U[1-8]", kind)
               for _, kind, _ in rows), rows
    return {name: (kind, why) for name, kind, why in rows}


def trimmed(source, keeps):
    """Drop declarations, and the imports that only they used. The line numbers stay."""
    def declaration(match):
        kind, receiver, name = match.groups()
        name = f"{receiver}.{name}" if receiver else name or kind
        return match[0] if keeps(name) else "\n" * match[0].count("\n")

    def used(match):
        name = match[1] or PACKAGES.get(match[2]) or match[2].split("/")[-1]
        return match[0] if re.search(rf"(?<![\w.]){name}\.[A-Z]", code) else "\n"

    head, body = re.split(r"^(?=\)$)", source, maxsplit=1, flags=re.M)
    body = DECLARATION.sub(declaration, body)
    code = re.sub(r'"(?:\\.|[^"\\\n])*"|//.*', "", body)
    return KNOBS.sub(r'\1 "adapter/knobs"', IMPORT.sub(used, head)) + body


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def prepare(dropped):
    """Return the names of the tests of each package."""
    shutil.rmtree(WORK / "src", ignore_errors=True)
    write(COPY / "go.mod", "module go.etcd.io/etcd/tests/v3\ngo 1.22\n")
    write(WORK / "src/adapter/knobs/knobs.go", (ADAPTER / "knobs.go").read_text())
    for name in ("cluster.go", "member.go"):
        write(COPY / "integration" / f"adapter_{name}", (ADAPTER / name).read_text())
    for folder in ("fixtures", "integration/fixtures-expired"):
        shutil.copytree(ETCD / folder, COPY / folder)
    tests = {package: [] for package in TESTS}
    for path in [*(f"integration/{name}" for name in HELPERS),
                 *(f"{p}/{name}_test.go" for p, names in TESTS.items() for name in names.split())]:
        source = (ETCD / path).read_text()
        write(COPY / path, trimmed(source, lambda name: name in KEPT if path.endswith("/cluster.go")
                                   else name.split(".")[0] not in dropped))
        tests[os.path.dirname(path)] += re.findall(r"^func (Test\w+)\(", source, re.M)
    return tests


def program(package):
    return WORK / (package.replace("/", "-") + ".test")


def build(package):
    """Optimisation would cost more time than it saves."""
    env = {"GOROOT": (GO / "root").resolve(), "GOPATH": f"{WORK}:{GO}/path",
           "GOCACHE": GO / "cache", "GO111MODULE": "off", "CGO_ENABLED": "0", "GOENV": "off",
           "GOGC": "400"}
    subprocess.run([GO / "root/bin/go", "test", "-c", "-vet=off", "-gcflags=all=-N -l -dwarf=false",
                    "-ldflags=-s -w", "-o", program(package)],
                   cwd=COPY / package, check=True, env=env)


def run(package, name):
    """The servers end with the namespace, also if the test panics."""
    with tempfile.TemporaryDirectory() as home:
        return subprocess.run(
            ["unshare", "--net", "--pid", "--mount-proc", "--fork", "--kill-child", "sh", "-c",
             'ip link set lo up && "$@"', "-", program(package), f"-test.run=^{name}$", "-test.v",
             "-test.timeout=180s"], cwd=COPY / package, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, errors="replace",
            env={"PATH": os.environ["PATH"], "TMPDIR": home, "GOMAXPROCS": "2"})


def main():
    excuses, case = read_excuses(), os.environ.get("CASE", "")
    tests = prepare(DROPPED | excuses.keys() - {case})
    unknown = excuses.keys() - {name for names in tests.values() for name in names}
    assert not unknown, f"etcd has no tests {unknown}"
    chosen = [(package, name) for package, names in tests.items() for name in names
              if re.search(case, name)]
    for package in dict(chosen):
        build(package)
    # Most tests wait for a timer most of the time.
    with ThreadPoolExecutor(2 * int(os.environ["JOBS"]) + 2) as pool:
        runs = [name not in excuses or name == case for _, name in chosen]
        results = [wanted and pool.submit(run, *test) for test, wanted in zip(chosen, runs)]
        for (_, name), result in zip(chosen, results):
            with ktap.case(name):
                if not result:
                    raise ktap.Skip(": ".join(excuses[name]))
                done = result.result()
                said = done.stdout.split("\n\ngoroutine ")[0]
                assert done.returncode == 0, said[-3000:]
                if f"--- SKIP: {name} " in said:
                    raise ktap.Skip("it skips itself")
                assert f"--- PASS: {name} " in said, said[-3000:]
    ktap.end()


main()
