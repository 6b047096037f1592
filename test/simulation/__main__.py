"""`python3 test/simulation --help`"""
import os
import runpy
import sys

sys.dont_write_bytecode = True  # lib is what gets packaged
# the files of this folder would hide programs with the same names
sys.path[0] = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
runpy.run_module('simulation.runner', run_name='__main__')
