"""The checks of CI: seeds and scripts pass, a seed replays exactly, and each mutation is convicted. Each runs in its own process."""
from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Iterator

from simulation import tables
from simulation.loader import ROOT
from simulation.variants import HERE

ENGINES = sorted(file.parent.name for file in HERE.glob('models/*/__init__.py'))
SEEDS = 500
ORDINARY = '0:100'
MANUAL = 'converged after a manual command'
DECIDED = 'converged after a decision about data'
# Any manual step fails an ordinary history (history.py). This many may wait for one of the engine's `DECISIONS`.
MAX_DECIDED = 2
MIXED = '0:25'
REPLAYED = '0:10'
# The most histories for a mutation. If a change of the model needs more, search with --seeds, and record the seed in the mutation.
SEARCHED = 300
DOCS = ROOT / 'docs' / 'explanation'

Result = tuple[bool, str]


def summary(*arguments: str, hash_seed: str = 'random') -> dict:
    done = subprocess.run([sys.executable, str(HERE), *arguments], env={**os.environ, 'PYTHONHASHSEED': hash_seed},
                          capture_output=True, text=True)
    return json.loads(done.stdout) if done.stdout else {'failures': done.stderr, 'failed': 1}


def passes(title: str, found: dict) -> Result:
    counts = {section: numbers for section, numbers in found.get('coverage', {}).items() if section in ('outcome', 'manual', 'forgiven')}
    return not found['failed'], '%s: %s' % (title, found['failures'] or counts)


def random_histories(engine: str) -> Iterator[Result]:
    table = tables.read(engine, 'mutations.py')
    seeds = table.get('SEEDS', SEEDS)
    fixed = summary(engine, '--seeds', '0:%d' % seeds)
    yield passes('%d seeds' % seeds, fixed)
    yield from allowances(engine, fixed.get('coverage', {}).get('forgiven', {}), seeds)
    for seed in table.get('REGRESSIONS', ()):
        yield passes('the seed %d' % seed, summary(engine, '--seeds', '%d:%d' % (seed, seed + 1)))
    if '_' not in engine:
        ordinary = summary(engine, '--seeds', ORDINARY, '--ordinary')
        yield passes('only applies, drains and hibernation', ordinary)
        decided = ordinary.get('coverage', {}).get('outcome', {}).get(DECIDED, 0)
        yield decided <= MAX_DECIDED, '%d of them wait for a decision about data, at most %d' % (decided, MAX_DECIDED)
        for fault in ('hibernate', 'kubelet_stop'):
            yield passes(fault + ' with other faults', summary(engine, '--seeds', MIXED, '--faults', fault, 'random'))
    digests = [summary(engine, '--seeds', REPLAYED, '--traces', hash_seed=seed).get('digest') for seed in ('1', '2')]
    yield digests[0] is not None and digests[0] == digests[1], 'the same traces with another PYTHONHASHSEED'


def allowances(engine: str, used: dict[str, int], histories: int) -> Iterator[Result]:
    for name, allowance in tables.allowances(engine).items():
        count, bound = used.get(name, 0), int(allowance.max_share * histories)
        pages = {DOCS / 'durability.md': allowance.documented, ROOT / 'test/simulation/README.md': name}
        missing = ''.join('; %s lacks %r' % (page, words) for page, words in pages.items() if words not in page.read_text())
        yield count <= bound and not missing, 'forgiven in %d of %d histories, at most %d: %s%s' % (count, histories, bound, name, missing)


def scripts(engine: str) -> Iterator[Result]:
    named = {mutation.script for mutation in tables.mutations(engine).values()}
    for name in tables.scripts(engine):
        title = 'the script ' + name
        yield passes(title, summary(engine, '--script', name)) if name in named else (False, title + ': no mutation shows that it can fail')


def mutations(engine: str) -> Iterator[Result]:
    for name, mutation in tables.mutations(engine).items():
        found = summary(engine, '--mutation', name)
        conviction = found.get('conviction')
        is_convicted = bool(conviction)
        # A history that fails with the rule too says nothing about it. Scripts have run with it already.
        if conviction and not mutation.script:
            seeds = '%d:%d' % (conviction['seed'], conviction['seed'] + 1)
            is_convicted = not summary(engine, '--mutation', name, '--keep-rule', '--seeds', seeds)['failed']
        yield is_convicted, 'the mutation %r: %s' % (name, conviction or found['failures'] or 'no history fails')


def deletions(engine: str) -> Iterator[Result]:
    """Each row of data-deletion.md that users can confirm has a mutation."""
    models = [model for model in ENGINES if model.partition('_')[0] == engine]
    guarded = {name for model in models for mutation in tables.mutations(model).values() for name in mutation.guards}
    sections = [] if '_' in engine else (DOCS / 'data-deletion.md').read_text().split('\n### ')
    rows = [row for section in sections if section.lower().startswith((engine, 'all engines')) for row in section.splitlines() if '| confirm' in row]
    for names in filter(None, (re.findall(r'`([^`]+)`', row.split('|')[-2]) for row in rows)):
        yield bool(guarded.intersection(names)), 'a mutation removes a guard of ' + ', '.join(names)


def results(engine: str) -> list[Result]:
    return [*random_histories(engine), *scripts(engine), *mutations(engine), *deletions(engine)]


def run(engines: list[str]) -> bool:
    """The last line is `N passed, N failed`."""
    passed = failed = 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for engine, found in zip(engines, pool.map(results, engines)):
            for is_ok, text in found:
                print('%-7s %s, %s' % ('ok' if is_ok else 'FAILED', engine, text), flush=True)
                passed, failed = passed + is_ok, failed + (not is_ok)
    print('%d passed, %d failed' % (passed, failed))
    return not failed
