"""The real loop and decision of an import, between two modelled servers (servers.py). It needs neither pods nor a controller.

The target may lose recent writes in a failover. The source loses only its slots.
"""
from __future__ import annotations

import contextlib
import copy
from typing import Any

from cdk8s_patterns.postgresql.importer.database_import import DatabaseImport
from simulation.model import Model as Model
from simulation.models.postgresql_import.servers import Comparison, Source, Target, Transfer, require
from simulation.world import Restart, World

FAULTS = ('error', 'restart', 'second_pod', 'source_failover', 'target_failover', 'lossy_failover', 'migration', 'changed_props', 'blocker', 'lag')
CONVERGENCE_LOOPS = 200


class Remote:
    """Before and after each call, clients write and faults occur."""

    def __init__(self, history: History, server: Any) -> None:
        self.history, self.server, self.prefix = history, server, Target.prefix

    def __getattr__(self, name: str) -> Any:
        def call(*arguments: Any) -> Any:
            self.history.tick()
            result = getattr(self.server, name)(*arguments)
            self.history.world.count('call ' + name)
            self.history.tick()
            return result
        return call


class History:
    def __init__(self, world: World, faults: tuple[str, ...] = ()) -> None:
        self.world, self.faults = world, faults or world.random.sample(FAULTS, world.random.randint(1, 5))
        self.source, self.target = Source(world), Target()
        self.transfer = Transfer(self.source, self.target, world.props['offline'])
        self.cut_over = self.was_declared = self.is_paused = False
        self.rate, self.write_rate = world.random.choice((0.01, 0.03, 0.1)), world.random.choice((0.05, 0.5))
        self.lags_until = 0.0
        # what an asynchronous replica of the target has
        self.replica: dict = {}
        # whether a fault has happened that can need a manual step
        self.is_excused = False
        self.process = self.start()

    def run(self) -> str:
        world = self.world
        world.note('props: %s; faults: %s' % (world.props, ', '.join(self.faults)))
        for cut_over in (False, True):
            self.apply(cut_over)
            for _ in range(world.random.choice((3, 10, 40))):
                self.loop()
        world.note('THE FAULTS END')
        self.rate, self.lags_until, self.source.blockers = 0, 0, []
        if world.chance(0.3) or not self.cut_over:
            self.withdraw()
        if self.settle('done'):
            return 'imported'
        if self.is_excused and 'remove cutOver' in self.process.message and not self.source.row:
            self.withdraw()
            if self.settle('done'):
                return 'imported after a manual command'
        if self.is_excused and 'its database is lost' in self.process.message:
            return 'the source is intact, and needs a manual command'
        world.violate('convergence', self.process.message)

    def withdraw(self) -> None:
        self.apply(False)
        self.settle('ready')
        if self.source.row and self.source.row['stopped'] is not None and not self.source.row['sealed']:
            self.world.violate('outage', 'the source is read-only without cutOver')
        self.apply(True)

    def settle(self, phase: str) -> bool:
        for _ in range(CONVERGENCE_LOOPS):
            self.world.now = max(self.world.now, self.process.back_off_until)
            self.loop()
            if self.process.step.phase in (phase, 'done'):
                return True
        return False

    def apply(self, cut_over: bool) -> None:
        self.world.note('APPLY cutOver %s' % cut_over)
        self.cut_over, self.was_declared = cut_over, self.was_declared or cut_over
        self.process = self.start()

    def start(self) -> DatabaseImport:
        remotes: Any = [Remote(self, one) for one in (self.source, self.target, self.transfer, Comparison(self.source, self.target))]
        return DatabaseImport('orders', {'offline': self.transfer.offline, 'cutOver': self.cut_over}, *remotes)

    def loop(self) -> None:
        try:
            pause = self.process.loop()
            self.world.now += pause
        except Restart:
            self.process = self.start()

    def tick(self) -> None:
        world = self.world
        world.now += 0.1
        self.check()
        if not self.source.is_fenced() and world.chance(self.write_rate):
            self.write()
        if world.now >= self.lags_until and world.chance(0.5):
            self.transfer.replicate()
        if 'lossy_failover' in self.faults and world.chance(0.2):
            self.replica = copy.deepcopy(self.target.copies)
        if world.chance(self.rate):
            fault = world.random.choice(self.faults)
            world.note('FAULT ' + fault)
            world.count('fault ' + fault)
            getattr(self, 'fault_' + fault)()

    def write(self) -> None:
        source, data = self.source, self.source.data
        source.position += 1
        if self.transfer.offline and self.world.chance(0.5):
            data.large_objects += 1
        else:
            data.rows, data.sequence = data.rows | 1 << source.position, source.position

    def check(self) -> None:
        source, opened = self.source, self.target.opened
        if opened and not (source.is_fenced() and source.row['sealed']):
            self.world.violate('two writers', 'the new database is open, and the source isn\'t sealed')
        if opened and opened != source.data:
            self.world.violate('loss', 'clients get %s instead of %s' % (opened, source.data))
        if opened and source.slots:
            self.world.violate('slot', 'the import has finished, and its slot retains WAL')
        if source.is_fenced() and not self.was_declared:
            self.world.violate('outage', 'the source is read-only without cutOver')

    def fault_error(self) -> None:
        require(False, 'connection reset by peer')

    def fault_restart(self) -> None:
        raise Restart()

    def fault_second_pod(self) -> None:
        """This process is on a partitioned node, and continues its step after its replacement has run."""
        if not self.is_paused:
            self.is_paused, other = True, self.start()
            with contextlib.suppress(Restart):
                for _ in range(self.world.random.choice((1, 3, 12))):
                    other.loop()
            self.is_paused = False

    def fault_source_failover(self) -> None:
        self.source.slots.clear()

    def fault_target_failover(self) -> None:
        self.target.server += 1

    def fault_lossy_failover(self) -> None:
        if not self.target.opened:
            self.target.copies, self.is_excused = copy.deepcopy(self.replica), True
            self.target.server += 1

    def fault_migration(self) -> None:
        if not self.source.is_fenced():
            self.source.data.schema += 1

    def fault_changed_props(self) -> None:
        self.apply(not self.cut_over)
        raise Restart()

    def fault_blocker(self) -> None:
        self.source.blockers = [] if self.source.blockers else ['a privilege is missing']

    def fault_lag(self) -> None:
        self.lags_until = self.world.now + self.world.random.choice((3, 10, 100))
