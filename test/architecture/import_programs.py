"""Imports the entry points in a folder, and then what their functions import. Prints what is missing and what is unused, as JSON."""
import ast
import importlib
import importlib.util
import json
import os
import sys
from pathlib import Path

PREFIX = 'cdk8s_patterns.'
folder = sys.path[0] = sys.argv[1]
mounted = {file[:-len('.py')] for file in os.listdir(folder) if file.endswith('.py')}
for entry_point in sorted(name for name in mounted if '.' not in name):
    importlib.import_module(entry_point)

missing, visited = set(), set()
while new := {name for name in mounted - visited if '.' in name and PREFIX + name in sys.modules}:
    visited |= new
    for name in new:
        module = sys.modules[PREFIX + name]
        for node in ast.walk(ast.parse(Path(module.__file__).read_text())):
            if isinstance(node, (ast.Import, ast.ImportFrom)) and node.col_offset:
                try:
                    exec(ast.unparse(node), vars(module))
                except ImportError:
                    missing.add(ast.unparse(node))
print(json.dumps({'missing': sorted(missing), 'unused': sorted(name for name in mounted - visited if '.' in name)}))
