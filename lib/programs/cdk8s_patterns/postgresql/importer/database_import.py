"""The loop of the import of one database: observes both servers, and runs the step that import_decision.py chooses."""
import collections
import secrets
import time
from typing import Any, Callable, Optional

from ...common.log_once import LogOnce
from .import_comparison import Comparison
from .import_decision import MAX_LAG_SECONDS, Claim, Situation, SourceState, Staging, Step, TargetState, decide, is_stopped
from .import_source import Source
from .import_target import Target
from .import_transfer import Transfer

PAUSE_SECONDS = 2.0
# While writes are stopped, or are about to be.
SHORT_PAUSE_SECONDS = 0.25
SCHEMA_CHECK_SECONDS = 60
# Between two rounds of the comparison, once it has caught up.
COMPARISON_SECONDS = 30
# Doubled after each further failure, because a copy loads the source, and a cut-over stops its writes.
FIRST_BACK_OFF_SECONDS, MAX_BACK_OFF_SECONDS = 15, 3600
# How often a step may fail before the back-off, in which the source accepts writes. Other steps are repeated in each loop.
TRIES = {'claim': 2, 'copy': 1, 'compare': 3, 'fence': 3, 'verify': 3}
# An import that starts again more often backs off too, as with a source whose schema keeps changing.
FREE_RESTARTS = 3


class DatabaseImport:
    def __init__(self, name: str, config: dict, source: Source, target: Target, transfer: Transfer, comparison: Comparison) -> None:
        self.name, self.offline, self.cut_over = name, config['offline'], config['cutOver']
        self.source, self.target, self.transfer, self.comparison = source, target, transfer, comparison
        self.step = Step('waiting', 'the import is starting')
        self.error: Optional[str] = None
        self.last_seen: Optional[SourceState] = None
        # recent times, with the WAL position of the source
        self.positions: collections.deque = collections.deque(maxlen=int(MAX_LAG_SECONDS / SHORT_PAUSE_SECONDS))
        self.failures: collections.Counter = collections.Counter()
        self.back_off_seconds, self.back_off_until = FIRST_BACK_OFF_SECONDS, 0.0
        self.next_schema_check = self.next_comparison = 0.0
        self.is_compared = False
        self.restarts, self.is_retry = 0, False
        # whether this declaration of the import has finished before, or is removed
        self.has_ended = False
        self.log = LogOnce()

    @property
    def message(self) -> str:
        return ': '.join(filter(None, (self.step.message, self.error)))

    def loop(self, others_ready: bool = True) -> float:
        """Returns the seconds until the next loop."""
        now, error = self.observe(others_ready)
        previous, self.step = self.step, decide(now)
        self.error = error or (self.error if now.backs_off or self.step == previous else None)
        phase, _, action = self.step
        has_lag = phase in ('ready', 'catching-up') or action in ('reconnect', 'check_schema')
        self.log('%s: %s' % (self.name, phase if has_lag else self.message))
        if action and not self.attempt(action, now):
            return PAUSE_SECONDS
        if action and action != 'reconnect':
            return 0
        is_urgent = phase == 'cutting-over' or (self.cut_over and phase == 'catching-up' and len(self.positions) != self.positions.maxlen)
        return SHORT_PAUSE_SECONDS if is_urgent and not action else PAUSE_SECONDS

    def observe(self, others_ready: bool) -> tuple[Situation, Optional[str]]:
        """The target is first: a staging database is younger than its claim, so a claim that is missing afterwards has been released."""
        target, target_error = result_of(self.target.observe)
        source, source_error = result_of(self.source.observe)
        self.last_seen, at, lag = source, time.monotonic(), None
        if source and source['slot']:
            self.positions.append((at, source['position']))
            lag = min((at - then for then, position in self.positions if position <= source['slot']['confirmed']), default=None)
        now = Situation(self.name, self.offline, self.cut_over, target, source, lag, others_ready,
                        at < self.back_off_until, at >= self.next_schema_check, self.has_ended, self.is_compared, at >= self.next_comparison)
        return now, source_error or target_error

    def attempt(self, action: str, now: Situation) -> bool:
        claim, staging = now.source and now.source['claim'], now.target and now.target['staging']
        _, error = result_of(lambda: getattr(self, action)(source=now.source, target=now.target, claim=claim, staging=staging))
        self.failures[action] = self.failures[action] + 1 if error else 0
        if error:
            self.error = error
            self.log('%s: the step %s has failed: %s' % (self.name, action, error), 'error', level='WARNING')
        if self.failures[action] == TRIES.get(action):
            self.failures[action] = 0
            self.back_off()
        elif action == 'release' and not error and not now.backs_off:
            self.restarts += 1
            if self.restarts > FREE_RESTARTS:
                self.error = self.step.message
                self.back_off()
        return not error

    def back_off(self) -> None:
        self.back_off_until = time.monotonic() + self.back_off_seconds
        self.back_off_seconds = min(2 * self.back_off_seconds, MAX_BACK_OFF_SECONDS)

    def claim(self, target: TargetState, **_: Any) -> None:
        self.has_ended = False
        self.transfer.rehearse()
        self.source.claim(self.target.prefix + secrets.token_hex(4), self.name, target['cluster'])

    def copy(self, source: SourceState, target: TargetState, claim: Claim, **_: Any) -> None:
        attempt = claim['attempt']
        self.is_compared = False
        original = self.source.describe()
        self.target.create(attempt, original)
        schema, seconds = self.transfer.copy(attempt, original)
        self.target.record(target['server'], {
            'attempt': attempt, 'source': source['identity'], 'schema': schema, 'copied_at': claim['fence'],
            'comparison_seconds': seconds, 'is_retry': self.is_retry})

    def reconnect(self, claim: Claim, **_: Any) -> None:
        self.transfer.reconnect(claim['attempt'])

    def check_schema(self, target: TargetState, staging: Staging, **_: Any) -> bool:
        is_current = self.transfer.dump_schema() == staging['schema']
        if not is_current:
            self.target.record(target['server'], {**staging, 'outdated': True})
        self.next_schema_check = time.monotonic() + SCHEMA_CHECK_SECONDS
        return is_current

    def compare(self, target: TargetState, staging: Staging, **_: Any) -> None:
        """The import stops being ready before a round that reads whole tables."""
        if self.is_compared and self.comparison.is_outdated(staging['attempt']):
            self.is_compared = False
        else:
            self.run_round(target, staging)

    def run_round(self, target: TargetState, staging: Staging) -> None:
        self.is_compared, different = self.comparison.advance(staging['attempt'])
        self.next_comparison = time.monotonic() + COMPARISON_SECONDS
        if different:
            self.target.record(target['server'], {**staging, 'different': different})

    def fence(self, target: TargetState, claim: Claim, staging: Staging, **_: Any) -> None:
        """Roles and settings are in no dump, and may have changed since the copy."""
        if not is_stopped(claim) and self.offline:
            self.transfer.rehearse()
        elif not is_stopped(claim):
            if not self.check_schema(target, staging):
                return
            original = self.source.describe()
            self.transfer.copy_access(claim['attempt'], original)
            self.transfer.check_copy(claim['attempt'], original)
            self.run_round(target, staging)
            if not self.is_compared:
                return
        self.source.stop_sessions(claim)
        self.source.fence(claim)

    def verify(self, target: TargetState, claim: Claim, staging: Staging, **_: Any) -> None:
        if self.check_schema(target, staging):
            self.transfer.copy_rest(claim['attempt'])
            different = self.comparison.finish(claim['attempt'])
            result: Staging = {'different': different} if different else {'verified': [claim['fence'], target['server']]}
            self.target.record(target['server'], {**staging, **result})

    def seal(self, claim: Claim, **_: Any) -> None:
        self.source.seal(claim)

    def open(self, target: TargetState, claim: Claim, **_: Any) -> None:
        """The slot is dropped first, so that a finished import leaves nothing that retains WAL."""
        self.target.unsubscribe(claim['attempt'])
        self.source.unpublish()
        self.transfer.reset_keys(claim['attempt'])
        self.comparison.forget(claim['attempt'])
        self.target.open(target['server'], claim['attempt'])
        self.source.reset_keys()

    def close(self, **_: Any) -> None:
        self.target.close()

    def resume(self, claim: Claim, **_: Any) -> None:
        self.source.resume(claim)

    def release(self, claim: Claim, **_: Any) -> None:
        self.source.resume(claim)
        self.source.unpublish()
        self.source.release(claim)

    def discard(self, staging: Staging, **_: Any) -> None:
        self.is_retry = self.cut_over and (self.is_retry or bool(staging.get('different')))
        self.target.unsubscribe(staging['attempt'])
        self.target.drop(staging['attempt'])


def result_of(function: Callable[[], Any]) -> tuple[Any, Optional[str]]:
    try:
        return function(), None
    except (OSError, ValueError) as error:
        return None, str(error) or repr(error)
