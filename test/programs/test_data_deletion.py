"""docs/explanation/data-deletion.md has a row for everything that deletes data, and clean-ups.md for the rest."""
import ast
import os
import re
import unittest

from cdk8s_patterns.engine.controller import controller, order
from cdk8s_patterns.mysql.controller import engine as mysql
from cdk8s_patterns.postgresql.controller import engine as postgresql
from cdk8s_patterns.rabbitmq.controller import engine as rabbitmq
from programs import LIB

PAGE = os.path.join(LIB, '..', 'docs', 'explanation', 'data-deletion.md')
CLEAN_UPS = os.path.join(os.path.dirname(__file__), 'clean-ups.md')
ENGINES = (mysql.Engine, postgresql.Engine, rabbitmq.Engine)
# Functions that delete their arguments, and requests, statements and commands that delete.
CALLS = {'remove', 'unlink', 'rmtree', 'rmdir', 'rename', 'truncate', 'delete'}
STATEMENTS = re.compile(r'^DELETE$|^/reinitialize|^(rm|expire|stanza-delete|--delta|--prune)$|pg_drop_replication_slot|'
                        r'(?i:\b(clone instance|delete from|truncate table|(purge|reset) binary logs|'
                        r'reset replica|'
                        r'drop (database|table|schema|role|user|owned|extension|publication|subscription))\b)|^\s*truncate\b')
COMMANDS = re.compile(r'\b(rm|unlink|truncate|(force_)?reset|forget_cluster_node)\b|\b(delete|purge)_| -delete\b')
# Functions that send the requests of others, which are found by their calls; and functions that run the controller's steps, which are listed by name.
SENDERS = {'objects.py: remove', 'rabbitmq/management.py: delete', 'backup/object_store.py: delete'}
STEPS = {'pods.py: free_node', 'removed_claims.py: delete', 'controller.py: act', 'rabbitmq/forgotten.py: replace_volume',
         'mysql/engine.py: act', 'postgresql/engine.py: act', 'rabbitmq/engine.py: act'}


def deletions(source):
    """Returns the functions of a Python program that delete something."""
    tree = ast.parse(source)
    functions = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]
    own = {function.name for function in functions}

    def is_statement(node):
        return isinstance(node, ast.Constant) and isinstance(node.value, str) and bool(STATEMENTS.search(node.value))

    constants = {name.id for node in tree.body if isinstance(node, ast.Assign) and any(map(is_statement, ast.walk(node)))
                 for name in ast.walk(node.targets[0]) if isinstance(name, ast.Name)}

    def deletes(node):
        if isinstance(node, ast.Call):
            name = node.func.attr if isinstance(node.func, ast.Attribute) else getattr(node.func, 'id', None)
            return name in CALLS and not (isinstance(node.func, ast.Name) and name in own)
        return is_statement(node) or isinstance(node, ast.Name) and node.id in constants

    def code(function):
        return function.body[1:] if ast.get_docstring(function) else function.body

    return [function.name for function in functions if any(deletes(node) for statement in code(function) for node in ast.walk(statement))]


def found():
    """Returns the functions that delete in all programs: `postgresql/start.py: prepare`, `rabbitmq/stop.sh`."""
    for folder, _, files in os.walk(LIB):
        parts = [part for part in os.path.relpath(folder, LIB).split(os.sep) if part not in ('engines', 'programs', 'cdk8s_patterns')]
        for file in sorted(file for file in files if file.endswith(('.py', '.sh'))):
            name = file if parts[:1] in ([], ['engine']) else '%s/%s' % (parts[0], file)
            with open(os.path.join(folder, file)) as opened:
                source = opened.read()
            if file.endswith('.py'):
                yield from ('%s: %s' % (name, function) for function in deletions(source))
            elif any(COMMANDS.search(line.partition('# ')[0]) for line in source.splitlines()):
                yield name


class DataDeletionPage(unittest.TestCase):
    def setUp(self):
        with open(PAGE) as page, open(CLEAN_UPS) as clean_ups:
            self.text = text = page.read()
            self.documented = set(re.findall(r'`([^`\n]+)`', text + clean_ups.read()))
        # the last column of each table
        self.rows = {name: row for row in text.splitlines() if row.startswith('|') for name in re.findall(r'`([^`]+)`', row.split('|')[-2])}

    def test_the_page_has_a_row_for_every_program_that_deletes(self):
        self.assertEqual(set(), set(found()) - SENDERS - STEPS - self.documented)

    def test_the_page_names_no_program_that_deletes_nothing(self):
        self.assertEqual(set(), {name for name in self.documented if re.search(r'\.(py|sh)\b', name)} - set(found()))

    def test_the_page_lists_all_steps_of_all_controllers(self):
        steps = {*controller.STEPS, *(step for engine in ENGINES for step in engine.STEPS)}
        self.assertEqual(set(), steps - self.documented)

    def test_the_page_describes_the_confirmation_of_every_step_that_deletes_data(self):
        for step in {*order.DELETES, *(step for engine in ENGINES for step in engine.DELETES)}:
            self.assertIn('| confirm', self.rows[step])

    def test_every_step_that_the_page_lets_users_confirm_requires_confirmation(self):
        for heading, engine in zip(('MySQL', 'PostgreSQL', 'RabbitMQ'), ENGINES):
            rows = [row.split('|') for row in self.text.partition('### ' + heading)[2].partition('\n#')[0].splitlines() if '| confirm |' in row]
            self.assertEqual(set(engine.DELETES), {row[-2].strip(' `') for row in rows} & set(engine.STEPS), heading)


class DeletingFunctions(unittest.TestCase):
    def test_deletions_are_found_by_calls_and_by_statements(self):
        source = '''
def remove(path): pass
def a(): os.remove('x')
def b(): kube_api.call('DELETE', path)
def c(): sql('drop table x')
def d(): remove('its own')
def e():
    """Says what DELETE means."""
    return 'deleted'
STATEMENT = 'DROP DATABASE x'
def f(): sql(STATEMENT)
'''
        self.assertEqual(['a', 'b', 'c', 'f'], deletions(source))


if __name__ == '__main__':
    unittest.main()
