"""Imports the package in a pod, where this file is cdk8s_patterns.py.

A ConfigMap has no folders, so the module common/retries.py is the file common.retries.py beside this one.
"""
import os
import sys
from importlib.machinery import ModuleSpec, SourceFileLoader

FOLDER = os.path.dirname(os.path.abspath(__file__))
# Python follows the kubelet's links into a folder `..<time>`, which the next update of the volume deletes.
if os.path.basename(FOLDER).startswith('..'):
    FOLDER = os.path.dirname(FOLDER)
FILES = os.listdir(FOLDER)
__path__: list = []


class Finder:
    def find_spec(self, name: str, path: object = None, target: object = None) -> 'ModuleSpec | None':
        package, _, module = name.partition('.')
        if package != __name__:
            return None
        # engine.py is an entry point, not the subpackage
        if '.' in module and module + '.py' in FILES:
            file = '%s/%s.py' % (FOLDER, module)
            spec = ModuleSpec(name, SourceFileLoader(name, file), origin=file)
            spec.has_location = True
            return spec
        is_package = any(file.startswith(module + '.') for file in FILES)
        return ModuleSpec(name, None, is_package=True) if is_package else None


def load(entry_point: dict, module: str) -> None:
    """Runs a module in the globals of an entry point. If that is imported, it becomes an alias of the module."""
    name = '%s.%s' % (__name__, module)
    if entry_point['__name__'] == '__main__':
        entry_point.update(__spec__=Finder().find_spec(name), __package__=name.rpartition('.')[0])
        exec(entry_point['__spec__'].loader.get_code(name), entry_point)
    else:
        __import__(name)
        sys.modules[entry_point['__name__']] = sys.modules[name]


sys.meta_path.insert(0, Finder())
