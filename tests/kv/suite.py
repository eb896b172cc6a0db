# SPDX-License-Identifier: GPL-2.0
"""suite.py MODULE FILE: run the tests that a package ships, and write each result into FILE."""

import functools
import json
import sys
import unittest

import etcd3gw
from etcd3gw.client import Etcd3Client


class Results(unittest.TestResult):
    passed = []

    def addSuccess(self, test):
        self.passed.append(test.id())


# The default path of Debian 12's etcd3gw is one that etcd 3.5 does not have. And its
# function client() lacks the argument for the path, which tooz gives.
if "/v3alpha/" in Etcd3Client.__init__.__defaults__:
    Etcd3Client.__init__ = functools.partialmethod(Etcd3Client.__init__, api_path="/v3/")
    etcd3gw.client = Etcd3Client

results = Results()
unittest.defaultTestLoader.loadTestsFromName(sys.argv[1]).run(results)
with open(sys.argv[2], "w") as file:
    json.dump({"passed": results.passed, "skipped": len(results.skipped),
               "failed": {test.id(): text for test, text in results.failures + results.errors}},
              file)
