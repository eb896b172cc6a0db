# SPDX-License-Identifier: GPL-2.0
"""Print results as KTAP. The environment's CASE selects the cases of run() by a regex."""

import concurrent.futures
import contextlib
import os
import re
import sys
import time
import traceback

from gateway import PATIENCE

count = failures = 0


class Skip(Exception):
    pass


def note(text):
    print("".join(f"# {line}\n" for line in str(text).splitlines()), end="", flush=True)


@contextlib.contextmanager
def case(name):
    global count, failures
    count += 1
    try:
        yield
        print(f"ok {count} - {name}", flush=True)
    except Skip as why:
        print(f"ok {count} - {name} # SKIP {why}", flush=True)
    except Exception:
        failures += 1
        note(traceback.format_exc()[-6000:])
        print(f"not ok {count} - {name}", flush=True)


def end():
    print(f"1..{count}", flush=True)
    if failures:
        sys.exit(1)


def run(cases):
    for function in cases:
        if re.search(os.environ.get("CASE", ""), function.__name__):
            with case(function.__name__):
                function()
    end()


def run_together(cases, jobs):
    """For cases that mostly sleep. The notes of a case may precede the results of earlier ones."""
    chosen = [each for each in cases if re.search(os.environ.get("CASE", ""), each.__name__)]
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        for function, future in [(each, pool.submit(each)) for each in chosen]:
            with case(function.__name__):
                future.result()
    end()


def wait_for(condition, seconds=PATIENCE):
    """Return the first true result of the function."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"still false after {seconds} s"
        time.sleep(0.05)
    return result
