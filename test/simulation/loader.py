"""Imports the real programs by their plain names, as in a container, optionally without one safety rule."""
from __future__ import annotations

import importlib.machinery
import importlib.util
import sys
from pathlib import Path
from typing import Any, Callable, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
SHARED = ('workload', 'backup', 'engines')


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


class Programs:
    """A finder and loader for `sys.meta_path`. The programs get `log` in place of `print`."""

    def __init__(self, engine: str, log: Callable[..., None]) -> None:
        folders = [ROOT / 'lib' / package / 'programs' for package in (*SHARED, 'engines/' + engine.partition('_')[0])]
        self.files = {file.stem: file for folder in folders for file in sorted(folder.rglob('*.py'))}
        self.log = log
        self.mutated: dict[str, str] = {}

    def mutate(self, mutation: Mutation) -> None:
        """Applies to later imports."""
        name = Path(mutation.file).stem
        if mutation.file.startswith('simulation/'):  # the model of a program that doesn't run here
            name = mutation.file[:-len('.py')].replace('/', '.')
            self.files[name] = ROOT / 'test' / mutation.file
        source = self.files[name].read_text()
        if source.count(mutation.old) != 1:
            sys.exit('the mutation %r matches %s %d times: update it' % (mutation.name, self.files[name], source.count(mutation.old)))
        self.mutated[name] = source.replace(mutation.old, mutation.new)

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> importlib.machinery.ModuleSpec | None:
        return importlib.util.spec_from_loader(name, self) if name in self.files else None  # type: ignore[arg-type]

    def create_module(self, spec: importlib.machinery.ModuleSpec) -> None:
        return None

    def exec_module(self, module: Any) -> None:
        file = self.files[module.__name__]
        module.__file__, module.print = str(file), self.log
        mutated, loader = self.mutated.get(module.__name__), importlib.machinery.SourceFileLoader(module.__name__, str(file))
        code: Any = loader.source_to_code(mutated, str(file)) if mutated else loader.get_code(module.__name__)
        exec(code, vars(module))
