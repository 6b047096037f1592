"""The tables beside a model. They aren't imported: the package of a model imports the programs, which a mutation has to precede."""
from __future__ import annotations

import functools
import runpy
from typing import Any

from simulation import scaling_scripts, shared_scripts
from simulation.allowance import LAST_COPY, Allowance
from simulation.loader import Mutation
from simulation.script import Script
from simulation.variants import HERE


@functools.cache
def read(engine: str, file: str) -> dict[str, Any]:
    path = HERE / 'models' / engine / file
    return runpy.run_path(str(path)) if path.exists() else {}


def mutations(engine: str) -> dict[str, Mutation]:
    shared = [] if '_' in engine else shared_scripts.MUTATIONS + scaling_scripts.MUTATIONS
    return {one.name: one for one in (*shared, *read(engine, 'mutations.py')['MUTATIONS'])}


def scripts(engine: str) -> dict[str, Script]:
    shared = [] if '_' in engine else shared_scripts.SCRIPTS + scaling_scripts.SCRIPTS
    return {one.name: one for one in (*shared, *read(engine, 'scripted.py').get('SCRIPTS', ()))}


def allowances(engine: str) -> dict[str, Allowance]:
    return {one.name: one for one in (LAST_COPY, *read(engine, 'allowances.py').get('ALLOWANCES', ()))}
