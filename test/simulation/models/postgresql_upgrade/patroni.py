"""Patroni with strict quorum commit, as far as an upgrade meets it. models/postgresql has the details of its elections."""
from __future__ import annotations

import json
import shutil
from typing import Any

from cdk8s_patterns.postgresql.upgrade_record import timeline_of
from simulation.models.postgresql_upgrade.member import Member, read, update


class Patroni:
    def __init__(self, history: Any) -> None:
        self.history, self.world = history, history.world
        self.members: list[Member] = list(history.members.values())
        self.last_primary = self.world.random.choice(self.members)
        self.acknowledged = 0

    def primary(self) -> Member | None:
        return self.last_primary if self.last_primary.server == 'primary' else None

    def tick(self) -> None:
        for member in self.members:
            if member.patroni and member.is_reachable():
                self.run(member)
            elif member.server == 'primary' and self.world.now > member.fenced_at:
                member.kill(0)
        primary = self.primary()
        if primary:
            self.write(primary)
            self.replicate(primary, 0.7)
        elif self.world.chance(0.7):
            self.elect()

    def run(self, member: Member) -> None:
        member.fenced_at = self.world.now + 17
        system, primary = member.volume.system(), self.primary()
        if system is None:
            # the controller reinitialises a directory without a control file
            if primary:
                shutil.rmtree(member.volume.data, ignore_errors=True)
                shutil.copytree(primary.volume.data, member.volume.data)
                self.world.count('copies of the primary')
        elif system != self.history.config['initialize']:
            member.kill(10)
        elif not member.server and member.volume.major() == member.patroni:
            if read(member.table)['format'] > member.patroni:
                self.world.violate('corruption', '%s starts the old server on files that the new one has written' % member.name)
            update(member.table, format=member.patroni)
            member.server, member.control_state = 'replica', 'running'

    def elect(self, by_force: bool = False) -> None:
        running = [member for member in self.members if member.patroni and member.server == 'replica' and member.is_reachable()]
        has_quorum = self.last_primary in running or len(running) > len(self.members) // 2
        timeline = timeline_of(self.history.config)
        eligible = [member for member in running if read(member.catalog)['timeline'] >= timeline]
        if by_force or len(running) == len(self.members) - 1 and self.last_primary not in running:
            eligible = running  # failover.py
        if not eligible or not (has_quorum or by_force):
            return
        elected = max(eligible, key=Member.rows)
        if by_force:
            self.acknowledged &= elected.rows()
        self.world.note('%s is promoted' % elected.name)
        self.history.annotate({'history': json.dumps([[timeline, 0, '']])})
        update(elected.catalog, timeline=timeline + 1)
        elected.server, self.last_primary = 'primary', elected
        self.check_rows(elected)

    def check_rows(self, member: Member) -> None:
        if self.acknowledged & ~member.rows():
            self.world.violate('loss', '%s lacks acknowledged rows' % member.name)

    def write(self, primary: Member) -> None:
        update(primary.table, rows=primary.rows() | 1 << self.history.next_number())

    def followers(self) -> list[Member]:
        primary = self.primary()
        if not primary or not primary.is_reachable():
            return []
        return [one for one in self.members if one.server == 'replica' and one.is_reachable() and one.volume.system() == primary.volume.system()]

    def replicate(self, primary: Member, probability: float) -> None:
        """The WAL of the new version lacks the rows that it has inherited."""
        rows, catalog = primary.rows(), read(primary.catalog)
        confirming = [one for one in self.followers() if self.world.now >= one.lags_until and self.world.chance(probability)]
        for member in confirming:
            update(member.table, rows=member.rows() & catalog['inherited'] | rows & ~catalog['inherited'])
            update(member.catalog, timeline=catalog['timeline'])
        if len(confirming) >= len(self.members) // 2:
            self.acknowledged |= rows

    def status(self, member: Member) -> dict:
        followers = self.followers()
        status = {'role': member.server or 'replica', 'state': 'running' if member.server else 'stopped',
                  'database_system_identifier': member.volume.system(),
                  'replication': [{'application_name': one.name, 'state': 'streaming'} for one in followers]}
        return {**status, 'replication_state': 'streaming'} if member in followers else status
