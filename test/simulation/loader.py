"""Imports a real program without one safety rule."""
from __future__ import annotations

import importlib.machinery
import importlib.util
import sys
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
PACKAGE = ROOT / 'lib' / 'programs' / 'cdk8s_patterns'
SHARED = ('engine', 'backup', 'expansion', 'credentials', 'daemon', 'common')


class Mutation(NamedTuple):
    """Takes a safety rule out of the source. The simulation has to notice."""

    name: str
    # The name of a program, or the end of its path: 'failover.py'.
    file: str
    # Occurs exactly once in it.
    old: str
    new: str
    # The search for a failing history starts here.
    seed: int = 0
    # The invariant that has to fail, or None for any.
    invariant: str | None = None
    # The faults and the initial props of the searched histories, which makes the search short. By default they are random.
    faults: tuple[str, ...] = ()
    props: dict[str, Any] | None = None
    # In place of the seed, the faults and the props: the name of the script that has to fail.
    script: str | None = None
    # The steps or programs in data-deletion.md that the rule guards.
    guards: tuple[str, ...] = ()


class MutatedModule(importlib.machinery.SourceFileLoader):
    """A finder and loader for `sys.meta_path`."""

    def __init__(self, engine: str, mutation: Mutation) -> None:
        if mutation.file.startswith('simulation/'):  # the model of a program that doesn't run here
            root, file = ROOT / 'test', ROOT / 'test' / mutation.file
        else:
            root = PACKAGE.parent
            [file] = [one for folder in (engine.partition('_')[0], *SHARED) for one in (PACKAGE / folder).rglob(mutation.file)
                  if one.parent.name != 'restic']
        super().__init__('.'.join(file.relative_to(root).with_suffix('').parts), str(file))
        source = file.read_text()
        if source.count(mutation.old) != 1:
            sys.exit('the mutation %r matches %s %d times: update it' % (mutation.name, file, source.count(mutation.old)))
        self.source = source.replace(mutation.old, mutation.new)

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> importlib.machinery.ModuleSpec | None:
        return importlib.util.spec_from_loader(name, self) if name == self.name else None

    def get_code(self, fullname: str) -> Any:
        return self.source_to_code(self.source, self.path)
