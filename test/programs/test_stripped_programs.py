"""Containers run the programs without comments and types: Python and bash must parse them as they parse the sources. Needs Node and `npm ci`."""
import ast
import glob
import json
import os
import subprocess
import unittest

from programs import LIB
from test_layers import IMPORTS, name_of

STRIP = """
const { basename, dirname } = require('path');
const { compileFolder } = require('./lib/pod/config/program-folder');
const folders = {};
console.log(JSON.stringify(process.argv.slice(1).map((path) => {
  const { files, imports } = folders[dirname(path)] ??= compileFolder(dirname(path));
  const file = Object.keys(files).find((name) => `.${name}`.endsWith(`.${basename(path)}`));
  return [files[file], imports[file]];
})));
"""


def parsed_python(source):
    tree = ast.parse(source)
    for node in ast.walk(tree):
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)) and ast.get_docstring(node) is not None:
            node.body = node.body[1:] or [ast.Pass()]
        if isinstance(node, ast.FunctionDef):
            node.returns = None
        if isinstance(node, ast.arg):
            node.annotation = None
    return ast.dump(tree)


def parsed_shell(source):
    return subprocess.check_output(['bash', '-c', 'program() {\n%s\n}; declare -f program' % source], text=True)


class StrippedPrograms(unittest.TestCase):
    def assert_same_syntax_trees(self, pattern, parse):
        paths = glob.glob(os.path.join(LIB, '**', pattern), recursive=True)
        stripped = json.loads(subprocess.check_output(['node', '-r', 'ts-node/register', '-e', STRIP, *paths], cwd=os.path.dirname(LIB)))
        self.assertTrue(stripped)
        for path, (program, imports) in zip(paths, stripped):
            with self.subTest(path), open(path) as file:
                self.assertEqual(parse(program), parse(file.read()))
                self.assertNotRegex(program, r'(?m)^ *(# |"""\w)')
                self.assertEqual({module + '.py' for module in IMPORTS.get(name_of(path), ())}, set(imports))

    def test_python_programs_keep_their_syntax_trees_and_have_their_imports_recorded(self):
        self.assert_same_syntax_trees('[!_]*.py', parsed_python)

    def test_shell_scripts_keep_their_syntax_trees(self):
        self.assert_same_syntax_trees('*.sh', parsed_shell)
