"""Runs the Python tests of a folder, and writes `PASSED FAILED` to a file: unit_tests.py FOLDER FILE.

A skipped test counts as failed. Each module has a process, and several run at once, so that the cores stay busy while a real server starts or waits.
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

PROCESSES = 3


class Result(unittest.TextTestResult):
    passed = 0

    def addSuccess(self, test: unittest.TestCase) -> None:
        super().addSuccess(test)
        self.passed += 1

    def addSkip(self, test: unittest.TestCase, reason: str) -> None:
        self.failures.append((test, 'skipped: ' + reason))


def run_module(folder: str, module: str, report: str) -> None:
    """Runs one module in this process, and writes its result as JSON."""
    sys.path.insert(0, os.path.abspath(folder))
    result = unittest.TextTestRunner(resultclass=Result).run(unittest.defaultTestLoader.loadTestsFromName(module))
    assert isinstance(result, Result)
    failed = ['%s\n%s' % (test.id(), trace[:1000]) for test, trace in result.failures + result.errors]
    failed += ['%s\nan unexpected success' % test.id() for test in result.unexpectedSuccesses]
    pathlib.Path(report).write_text(json.dumps([result.passed, failed]))


def run_apart(folder: str, module: str) -> tuple[int, list[str]]:
    """Returns the number of passed tests, and the failures. A process that ends without a result is one failure."""
    started = time.monotonic()
    with tempfile.NamedTemporaryFile('r') as report, tempfile.TemporaryFile('w+', errors='replace') as output:
        code = subprocess.call([sys.executable, __file__, folder, module, report.name], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        passed, failed = json.load(report) if code == 0 and os.path.getsize(report.name) else (0, ['%s\nexit code %d' % (module, code)])
        output.seek(0)
        line = '%s: %d passed, %d failed (%d s)\n' % (module, passed, len(failed), time.monotonic() - started)
        print(line + (output.read() if failed else ''), end='', flush=True)
    return passed, failed


def modules_of(folder: pathlib.Path) -> list[str]:
    """Those with real servers come first, because they take longest."""
    names = ['.'.join(path.relative_to(folder).with_suffix('').parts) for path in folder.rglob('test*.py')]
    return sorted(names, key=lambda name: ('test_local_servers' not in name, 'test_real_' not in name, name))


def main(folder: str, file: str) -> None:
    with ThreadPoolExecutor(PROCESSES) as pool:
        results = list(pool.map(lambda module: run_apart(folder, module), modules_of(pathlib.Path(folder))))
    passed = sum(count for count, _ in results)
    failures = [failure for _, failed in results for failure in failed]
    for failure in failures:
        print('--- failed: ' + failure)
    pathlib.Path(file).write_text('%d %d\n' % (passed, len(failures)))
    sys.exit(0 if passed and not failures else 1)


if __name__ == '__main__':
    (run_module if len(sys.argv) == 4 else main)(*sys.argv[1:])
