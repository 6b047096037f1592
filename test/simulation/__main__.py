"""`python3 test/simulation --help`"""
import os
import runpy
import sys

sys.path[0] = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(1, os.path.join(os.path.dirname(sys.path[0]), 'lib', 'programs'))
# not in lib, which gets packaged
sys.pycache_prefix = os.path.join(os.path.dirname(sys.path[0]), '.ci', 'work', 'simulation', 'bytecode')
# with a prefix and PYTHONDONTWRITEBYTECODE, each process would compile the standard library again
sys.dont_write_bytecode = False
runpy.run_module('simulation.runner', run_name='__main__')
