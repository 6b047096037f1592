"""The programs that run inside containers, as modules.

In a container, the programs of an engine lie beside the shared ones. Here each engine has a folder, and two engines may have a program of the
same name: `of` returns the programs of an engine, and the packages `postgresql` and others, beside this file, give them to the tests.
"""
import importlib
import os
import sys

LIB = os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', '..', 'lib')

def folders_of(package):
    """The program folders of a package: one for each process that runs them, or one for all."""
    return [folder for folder, _, files in os.walk(os.path.join(LIB, *package.split('/'), 'programs')) if any(file.endswith('.py') for file in files)]

def modules_in(folders):
    """The modules in these folders, by name."""
    names = sorted(file[:-len('.py')] for folder in folders for file in os.listdir(folder) if file.endswith('.py'))
    return {name: importlib.import_module(name) for name in names}

SHARED = [folder for package in ('workload', 'app', 'app/migration', 'engines', 'backup') for folder in folders_of(package)]
sys.dont_write_bytecode = True  # lib is what gets packaged
sys.path[:0] = SHARED
globals().update(modules_in(SHARED))

def of(engine):
    """The modules of an engine's folder of `lib`, by name. They import each other by these names, and no other program finds them by these names."""
    folders = folders_of(engine)
    sys.path[:0] = folders
    try:
        modules = modules_in(folders)
    finally:
        del sys.path[:len(folders)]
    for name in modules:
        sys.modules.pop(name, None)
    return modules
