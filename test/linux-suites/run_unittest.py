"""run_unittest.py MODULE [TEST ...]: runs tests of CPython, and reports them in the format of `go test -v`."""

import importlib
import os
import socket
import sys
import unittest

from test import support

# No test that needs the Internet, or much time or memory.
support.use_resources = []
support.verbose = 0

# A network namespace confines neither vsock, which leads to the hypervisor, nor QRTR. Their tests are then skipped.
for name in ("AF_VSOCK", "IOCTL_VM_SOCKETS_GET_LOCAL_CID", "AF_QIPCRTR"):
    vars(socket).pop(name, None)


def say(text):
    os.write(1, f"\n{text}\n".encode())


def flatten(suite):
    for test in suite:
        yield from flatten(test) if isinstance(test, unittest.TestSuite) else [test]


class Result(unittest.TestResult):
    def startTest(self, test):
        self.failures, self.errors, self.skipped = [], [], []
        super().startTest(test)
        say(f"=== RUN   {test.id()}")

    def stopTest(self, test):
        problems = self.failures + self.errors
        for _, text in problems + self.skipped:
            say(text)
        say(f"--- {'FAIL' if problems else 'SKIP' if self.skipped else 'PASS'}: {test.id()}")


module, names = sys.argv[1], set(sys.argv[2:])
tests = flatten(unittest.defaultTestLoader.loadTestsFromModule(importlib.import_module(f"test.{module}")))
unittest.TestSuite(test for test in tests if not names or test.id() in names).run(Result())
