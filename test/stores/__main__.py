"""Runs the tests. Before Python 3.12, unittest itself succeeds if its arguments select none."""
import sys
import unittest

result = unittest.main('test_stores', verbosity=2, exit=False).result
if result.testsRun == len(result.skipped) and result.wasSuccessful():
    sys.exit('no test has run')
sys.exit(not result.wasSuccessful())
