"""The answers to the controller's SQL, in place of `psql.run` and of the probe through libpq. The SQL itself is recognised, not executed."""
from __future__ import annotations

import json
import os
import re
from typing import Any

from cdk8s_patterns.postgresql import password_hash, psql
from cdk8s_patterns.postgresql.controller import primary_state, provisioning, wal
from simulation.models.postgresql.data_directory import SEGMENT_BYTES
from simulation.models.postgresql.patroni import Patroni
from simulation.models.postgresql.server import Server
from simulation.world import current

HOST = re.compile(r'host=([^. ]+)')
WAL_FILE = re.compile(r"'pg_wal/(\w{8})(\w{16})', (\d+), (\d+)")
HISTORY_FILE = re.compile(r"'pg_wal/(\w{8})\.history")
LOST_FILE = 'a file is missing (SQLSTATE 58P01)'


def run(program: str, connection: str, text: str, variables: dict[str, str] | None = None) -> str:
    world, name = current(), HOST.findall(connection)[0]
    return world.call(name, 'SQL', lambda: execute(connect(world.cluster.running[name].server, connection), text, variables or {}))


def damage(program: str, host: str, **_: str) -> str | None:
    world, name = current(), host.partition('.')[0]

    def probe() -> str | None:
        server = world.cluster.running[name].server.server
        return LOST_FILE if server.runs and server.data.damage else None
    try:
        return world.call(name, 'SQL', probe)
    except OSError:
        return None


def connect(patroni: Patroni, connection: str) -> Server:
    server = patroni.server
    if not server.runs:
        raise OSError('connection refused')
    if server.data.damage:
        raise OSError('FATAL: could not open file')
    if os.environ.get('PATRONI_SUPERUSER_PASSWORD') != patroni.passwords['superuser-password']:
        raise OSError('FATAL: password authentication failed')
    if 'read-write' in connection and not server.is_primary:
        raise OSError('session is read-only')
    return server


def execute(server: Server, text: str, variables: dict[str, str]) -> str:
    head = server.data.head
    if not variables and '\\gexec' not in text:
        return json.dumps(query(server, text))
    if text == password_hash.STORED:
        return head.verifiers.get(variables['USER_NAME'], '')
    if text == password_hash.PASSWORD:
        server.append(verifiers={**head.verifiers, variables['USER_NAME']: variables['VERIFIER']})
    elif text == provisioning.DATABASE and variables['DATABASE'] not in head.databases:
        server.append(databases=(*head.databases, variables['DATABASE']))
    await_standbys(server)
    return ''


def await_standbys(server: Server) -> None:
    """A commit returns as soon as enough standbys stream."""
    world = server.world
    until = world.now + psql.TIMEOUT_SECONDS
    while len(server.confirming()) < server.confirmations:
        if world.now >= until or not server.is_primary:
            world.time_out(max(until - world.now, 0))
        world.sleep(server.model.TICK_SECONDS)


def query(server: Server, text: str) -> Any:
    head = server.data.head
    if text == primary_state.PRIMARY_STATE:
        return {'slots': server.model.store.listed('retain_slots'),
                'streaming': [standby.name for standby in server.receivers()], 'databases': head.databases,
                'verifiers': head.verifiers, 'replay_age': 0, 'archive': None, 'wal_level': 'replica', 'initdb': {}, 'overridden': []}
    if text == wal.PRIMARY:
        if not server.is_primary:
            raise OSError('recovery is in progress')
        return {'position': head.position, 'segment': SEGMENT_BYTES, 'oldest': wal.file_name(1, server.data.oldest, SEGMENT_BYTES)[8:]}
    if text == wal.SEGMENT:
        return SEGMENT_BYTES
    if text == wal.WAITS_FOR:
        return wal.WAL[0]
    history, file = HISTORY_FILE.search(text), WAL_FILE.search(text)
    if history:
        timeline = int(history[1], 16)
        known = timeline == head.timeline or timeline in dict(head.history)
        return ''.join('%d\t0/%X\treason\n' % line for line in head.history if line[0] < timeline) if known else None
    if file:
        return digest(server, int(file[1], 16), wal.segment_number(file[2], SEGMENT_BYTES) * SEGMENT_BYTES + int(file[3]) + int(file[4]))
    if text:
        server.world.violate('model', 'unknown SQL: ' + text)
    return None


def digest(server: Server, timeline: int, end: int) -> str | None:
    """Stands for the bytes before `end` in a file of a timeline. None if the server doesn't have the file."""
    head = server.data.head
    segment = (end - 1) // SEGMENT_BYTES * SEGMENT_BYTES
    record = head.at(min(end, dict(head.history).get(timeline, head.position)))
    if record is None or segment < server.data.oldest or segment > head.position or timeline not in (head.timeline, *dict(head.history)):
        return None
    return str(record.number)
