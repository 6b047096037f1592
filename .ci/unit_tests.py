"""Runs the Python tests of a folder, and writes `PASSED FAILED` to a file. A skipped test counts as failed: unit_tests.py FOLDER FILE."""
import pathlib
import sys
import unittest


class Result(unittest.TextTestResult):
    passed = 0

    def addSuccess(self, test: unittest.TestCase) -> None:
        super().addSuccess(test)
        self.passed += 1

    def addSkip(self, test: unittest.TestCase, reason: str) -> None:
        self.failures.append((test, 'skipped: ' + reason))


def main(folder: str, file: str) -> None:
    result = unittest.TextTestRunner(resultclass=Result).run(unittest.defaultTestLoader.discover(folder))
    assert isinstance(result, Result)
    for test, trace in result.failures + result.errors:
        print('--- failed: %s\n%s' % (test.id(), trace[:1000]), file=sys.stderr)
    pathlib.Path(file).write_text('%d %d\n' % (result.passed, len(result.failures) + len(result.errors)))
    sys.exit(0 if result.wasSuccessful() and result.passed else 1)


if __name__ == '__main__':
    main(*sys.argv[1:])
