"""Runs histories, and prints a summary as JSON.

    python3 test/simulation postgresql --seeds 0:1000     the seeds from 0 to 999
    python3 test/simulation postgresql --replay 17        the trace of one history
    python3 test/simulation postgresql --ordinary         only applies, drains and hibernation; with --seeds or --replay
    python3 test/simulation postgresql --script NAME      a scripted fault; also with --replay
    python3 test/simulation postgresql --mutation NAME    without a safety rule, until a history fails; also with --replay
    python3 test/simulation                               the checks of CI, for all engines; `--checks` for one
"""
from __future__ import annotations

import argparse
import collections
import gc
import hashlib
import importlib
import json
import os
import sys
import time
import traceback
from typing import Any, Counter

from simulation import checks, seams, tables
from simulation.variants import Variants
from simulation.world import ORDINARY, End, Violation, World

MAX_LISTED_FAILURES = 20


class Runner:
    def __init__(self, engine: str, mutation: str | None, keeps_rule: bool = False, faults: tuple[str, ...] = (), script: str | None = None) -> None:
        self.engine, self.variants = engine, Variants(engine)
        self.mutation = tables.mutations(engine)[mutation] if mutation else None
        script = self.mutation.script if self.mutation else script
        self.script = tables.scripts(engine)[script] if script else None
        self.allowances = tables.allowances(engine)
        self.faults = self.mutation.faults if self.mutation else faults
        seams.install(engine, None if keeps_rule else self.mutation)
        package = importlib.import_module('simulation.models.' + engine)
        self.model = package.Model
        self.model.install()
        # a program that is no controller has its own kind of history
        self.history = getattr(package, 'History', None) or importlib.import_module('simulation.history').History
        self.coverage: Counter[str] = collections.Counter()
        self.manual_seeds: list[int] = []

    def run(self, seed: int, traces: bool) -> tuple[World, Violation | None]:
        props = self.mutation.props if self.mutation else None
        world = World(seed, self.variants, self.model, self.coverage, traces, props, self.allowances, self.script)
        try:
            outcome = self.history(world, self.faults).run()
        except End as end:
            outcome = str(end)
        except Violation as violation:
            return world, violation
        except Exception as error:
            world.note(traceback.format_exc())
            return world, Violation('exception', repr(error))
        finally:
            world.model.close()
        world.count('outcome ' + outcome)
        if outcome == checks.MANUAL:
            self.manual_seeds.append(seed)
        world.note(outcome)
        return world, None

    def replay(self, seed: int) -> bool:
        world, violation = self.run(seed, traces=True)
        print('\n'.join([*(world.trace or []), *(['VIOLATION %s' % violation] if violation else [])]))
        return violation is None

    def convicts(self, violation: Violation) -> bool:
        """An exception shows a faulty mutation, and a script that doesn't reach its state shows nothing."""
        if self.mutation is None or violation.invariant in ('exception', 'script'):
            return False
        return self.mutation.invariant in (None, violation.invariant)

    def default_seeds(self) -> range:
        if self.script:
            return range(self.script.seeds)
        return range(self.mutation.seed, self.mutation.seed + checks.SEARCHED) if self.mutation else range(checks.SEEDS)

    def summary(self, seeds: range, traces: bool) -> dict[str, Any]:
        started, failures, digest, histories, conviction = time.process_time(), [], hashlib.sha256(), 0, None
        for seed in seeds:
            world, violation = self.run(seed, traces)
            histories += 1
            digest.update(repr((world.now, world.random.random(), world.trace)).encode())
            if violation:
                self.coverage['violation ' + violation.invariant] += 1
                failures.append({'seed': seed, 'violation': str(violation)})
                if self.convicts(violation):
                    conviction = failures[-1]
                    break
        coverage: dict[str, dict[str, int]] = {}
        for key, number in sorted(self.coverage.items()):
            section, _, name = key.partition(' ')
            coverage.setdefault(section, {})[name] = number
        return {'engine': self.engine, 'histories': histories, 'failed': len(failures), 'failures': failures[:MAX_LISTED_FAILURES],
                **({'conviction': conviction} if self.mutation else {}), 'cpuSeconds': round(time.process_time() - started, 1),
                'digest': digest.hexdigest()[:16], 'manualSeeds': self.manual_seeds[:MAX_LISTED_FAILURES], 'coverage': coverage}


def main() -> bool:
    parser = argparse.ArgumentParser('python3 test/simulation', description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument('engine', nargs='?', choices=checks.ENGINES)
    parser.add_argument('--seeds', type=lambda text: range(*map(int, text.split(':'))), metavar='FROM:TO')
    parser.add_argument('--replay', type=int, metavar='SEED')
    parser.add_argument('--mutation', metavar='NAME')
    parser.add_argument('--keep-rule', action='store_true', help='the faults and props of the mutation, with the real source')
    parser.add_argument('--faults', nargs='+', default=[], metavar='NAME', help='only these; `random` adds those of the seed')
    parser.add_argument('--ordinary', dest='faults', action='store_const', const=ORDINARY)
    parser.add_argument('--script', metavar='NAME')
    parser.add_argument('--traces', action='store_true', help='the digest covers the traces too')
    parser.add_argument('--checks', action='store_true')
    options = parser.parse_args()
    if options.seeds is not None and (not options.seeds or options.checks or not options.engine):
        parser.error('--seeds needs an engine and a range with at least one seed, and excludes --checks')
    if options.checks or not options.engine:
        return checks.run([options.engine] if options.engine else checks.ENGINES)
    # with the default, a quarter of the time goes to collections
    gc.set_threshold(100_000)
    if sys.platform == 'linux':
        # a woken thread (process.py) would preempt the one that still has the interpreter's lock
        os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))
    runner = Runner(options.engine, options.mutation, options.keep_rule, tuple(options.faults), options.script)
    if options.replay is not None:
        return runner.replay(options.replay)
    summary = runner.summary(runner.default_seeds() if options.seeds is None else options.seeds, options.traces)
    print(json.dumps(summary, indent=1))
    return not summary['failed']


if __name__ == '__main__':
    sys.exit(0 if main() else 1)
