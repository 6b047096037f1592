"""Containers run the programs without their comments: Python and bash must parse them as they parse the sources. Needs Node and `npm ci`."""
import ast
import glob
import json
import os
import subprocess
import unittest

from programs import LIB

STRIP = """
const { basename, dirname } = require('path');
const { script } = require('./lib/pod/config/program-source');
console.log(JSON.stringify(process.argv.slice(1).map((path) => script(dirname(path), basename(path)))));
"""


def parsed_python(source):
    tree = ast.parse(source)
    for node in ast.walk(tree):
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)) and ast.get_docstring(node) is not None:
            node.body = node.body[1:] or [ast.Pass()]
    return ast.dump(tree)


def parsed_shell(source):
    return subprocess.check_output(['bash', '-c', 'program() {\n%s\n}; declare -f program' % source], text=True)


class StrippedPrograms(unittest.TestCase):
    def assert_same_syntax_trees(self, pattern, parse):
        paths = glob.glob(os.path.join(LIB, '**', pattern), recursive=True)
        stripped = json.loads(subprocess.check_output(['node', '-r', 'ts-node/register', '-e', STRIP, *paths], cwd=os.path.dirname(LIB)))
        self.assertTrue(stripped)
        for path, program in zip(paths, stripped):
            with self.subTest(path), open(path) as file:
                self.assertEqual(parse(program), parse(file.read()))
                self.assertNotRegex(program, r'(?m)^ *(# |"""\w)')

    def test_python_programs_keep_their_syntax_trees(self):
        self.assert_same_syntax_trees('*.py', parsed_python)

    def test_shell_scripts_keep_their_syntax_trees(self):
        self.assert_same_syntax_trees('*.sh', parsed_shell)
