"""Tests of the programs of the MySQL engine."""

def entered(test, context):
    """Enters a context that ends with the test. (TestCase.enterContext needs Python 3.11.)"""
    value = context.__enter__()
    test.addCleanup(context.__exit__, None, None, None)
    return value
