"""The layers of the package. Modules are named without `cdk8s_patterns.`."""
import ast
import graphlib
import importlib.util
import os
import unittest
from pathlib import Path
from typing import Iterable, Iterator

from programs import PROGRAMS

PACKAGE = Path(PROGRAMS, 'cdk8s_patterns')
# A subpackage may import only those before it.
SHARED = [
    'common', 'daemon', 'credentials', 'metrics', 'metrics.controller', 'expansion',
    'engine', 'engine.member', 'engine.controller',
    'backup', 'backup.store', 'backup.job', 'backup.snapshots', 'backup.controller', 'backup.past',
    'backup.restic',
]
# Each of these is above the shared layers, and imports none of the others.
INDEPENDENT = [
    ['archive'], ['jobs'], ['rollback'], ['prove'], ['postgresql.dumps'],
    ['mysql', 'mysql.member', 'mysql.controller', 'mysql.backup', 'mysql.past'],
    ['postgresql', 'postgresql.member', 'postgresql.controller', 'postgresql.exporter', 'postgresql.importer.catalog', 'postgresql.importer',
     'postgresql.backup', 'postgresql.backup.member', 'postgresql.backup.job', 'postgresql.upgrade', 'postgresql.past'],
    ['rabbitmq.controller', 'rabbitmq.backup'],
    ['valkey', 'valkey.member', 'valkey.controller', 'valkey.backup'],
]


def name_of(path: str) -> str:
    return os.path.splitext(os.path.relpath(path, PACKAGE))[0].replace(os.sep, '.')


def parent(module: str) -> str:
    return module.rpartition('.')[0]


def imported(module: str, nodes: Iterable[ast.AST]) -> Iterator[str]:
    for node in nodes:
        if isinstance(node, ast.ImportFrom) and node.level:
            name = importlib.util.resolve_name('.' * node.level + (node.module or ''), 'root.' + parent(module)).partition('.')[2]
            yield from [name] if name in TREES else ('%s.%s' % (name, alias.name) for alias in node.names)


TREES = {name_of(str(path)): ast.parse(path.read_text()) for path in PACKAGE.rglob('[!_]*.py')}
IMPORTS = {module: set(imported(module, tree.body)) for module, tree in TREES.items()}
EDGES = {(parent(module), parent(target)) for module, targets in IMPORTS.items() for target in targets}


class Layers(unittest.TestCase):
    def test_each_subpackage_has_a_layer(self):
        self.assertCountEqual(sum(INDEPENDENT, SHARED), {parent(module) for module in TREES})

    def test_no_import_goes_upwards_or_to_another_engine(self):
        orders = [SHARED + own for own in INDEPENDENT]
        allowed = {(upper, lower) for order in orders for i, upper in enumerate(order) for lower in order[:i + 1]}
        self.assertEqual(set(), EDGES - allowed)

    def test_members_and_controllers_do_not_import_each_other(self):
        self.assertEqual([], [edge for edge in EDGES if {name.split('.')[-1] for name in edge} == {'member', 'controller'}])

    def test_no_modules_form_a_cycle(self):
        self.assertCountEqual(TREES, graphlib.TopologicalSorter(IMPORTS).static_order())

    def test_only_optional_features_are_imported_in_functions(self):
        # the entry points of the preStop hook, which each member has, and whose change must restart none
        hook = {'postgresql.member.force_deletion': {'postgresql.member.member', 'engine.member.switchover'}}
        for module, tree in TREES.items():
            for target in set(imported(module, ast.walk(tree))) - IMPORTS[module] - hook.get(module, set()):
                self.assertIn(target, TREES)
                optional = r'^(expansion|metrics|backup|%s\.(backup|upgrade))\.|^engine\.controller\.(recall|certificates)$'
                self.assertRegex(target, optional % module.split('.')[0], module)

    def test_init_files_have_no_code_because_pods_lack_them(self):
        for folder in {path.parent for path in PACKAGE.rglob('*.py')}:
            self.assertRegex((folder / '__init__.py').read_text(), r'\A(""".*"""\n)?\Z')

    def test_one_module_serves_http(self):
        servers = [name_of(str(path)) for path in PACKAGE.rglob('*.py') if any(word in path.read_text() for word in ('socketserver', 'http.server'))]
        self.assertEqual(['daemon.http_server'], servers)

    def test_only_the_logger_and_results_are_printed(self):
        def prints(node):
            return isinstance(node, ast.Call) and getattr(node.func, 'id', '') == 'print' and all(one.arg != 'file' for one in node.keywords)

        # listings as JSON, and the log of a server
        results = ['backup.store.backup_listing', 'postgresql.backup.job.listing', 'postgresql.backup.recovery',
                   'backup.restic.listing', 'backup.restic.secret_job']
        self.assertCountEqual(['common.logger', *results], [module for module, tree in TREES.items() if any(map(prints, ast.walk(tree)))])
