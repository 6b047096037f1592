"""The SQL that the programs send. An unknown statement fails the history."""
from __future__ import annotations

import functools
import json
import re
from typing import Callable, Union

from cdk8s_patterns.mysql import group
from cdk8s_patterns.mysql.controller import engine, provisioning
from simulation.models.mysql.server import Operation, Server
from simulation.world import current

Result = Union[str, Operation, None]
Handler = Callable[..., Result]


def clone(server: Server, host: str) -> Result:
    if server.seat or server.operation or server.clone:
        raise OSError('ERROR 3875 (HY000): the clone operation cannot be executed now')
    return server.begin_clone(server.model.reach(server.name, host.partition('.')[0]))


def set_name(server: Server, name: str) -> None:
    if server.seat or server.operation:
        raise OSError('ERROR 3093 (HY000): the group name cannot be changed when Group Replication is running')
    server.data.group_name = name


def reset_relay_logs(server: Server) -> None:
    if server.seat or server.operation:
        raise OSError('ERROR 3139 (HY000): RESET REPLICA cannot be performed while Group Replication is running')
    server.data.replace(server.data.log[:server.data.applied])


def set_threshold(server: Server, threshold: str) -> None:
    server.data.clone_threshold = int(threshold)
    server.model.changes += 1


def setter(attribute: str, parse: Callable[[str], object]) -> Handler:
    def handle(server: Server, value: str) -> None:
        setattr(server, attribute, parse(value))
        server.model.changes += 1
    return handle


def reconfigure(server: Server) -> None:
    seat = server.seat
    if not seat or not seat.group.has_quorum(seat) or any(other.state != 'ONLINE' for other in seat.group.seats):
        raise OSError('ERROR 1123 (HY000): a member is joining or unreachable')


def is_on(value: str) -> bool:
    return value == 'on'


HANDLERS: dict[str, Handler] = {
    re.escape(group.STATUS.strip()): Server.status,
    re.escape(provisioning.FOUND.strip()): lambda server: '{"verifiers": {}}',
    re.escape(engine.DATABASES): lambda server: json.dumps(server.data.databases()),
    'stop group_replication': Server.stop_replication,
    'start group_replication': Server.start_replication,
    "reset replica for channel 'group_replication_applier'": reset_relay_logs,
    r"select group_replication_set_as_primary\('(.*)'\)": Server.switch_to,
    r'select group_replication_set_write_concurrency.*': reconfigure,
    r"clone instance from 'replication'@'(.*?)'.*": clone,
    r"set persist group_replication_group_name = '(.*)'": set_name,
    r'set persist group_replication_clone_threshold = (\d+)': set_threshold,
    r"set global group_replication_group_seeds = '(.*)'":
        setter('seeds', lambda hosts: re.findall(r'(?:^|,)([^.]+)', hosts)),
    r'set global group_replication_bootstrap_group = (on|off)': setter('bootstraps', is_on),
    r'set global group_replication_member_expel_timeout = (\d+)': setter('expel_timeout', int),
    r'set global offline_mode = (on|off)': setter('offline', is_on),
    r'set global super_read_only = (on|off)': lambda server, value: server.set_super_read_only(is_on(value)),
    r'select @@global.super_read_only': lambda server: '%d' % server.super_read_only,
    r'create database (.*)': lambda server, name: None if name in server.data.databases() else server.commit(name),
    # passwords, tables and the threads of a recovery aren't modelled
    r'change replication source .*|set global clone_valid_donor_list .*|set show_gipk.*': lambda server: None,
    r'select coalesce\(json_arrayagg\(json_array\(db, name.*': lambda server: '[]',
    r'select 1|select \(select count\(\*\) from performance_schema.replication_applier_status.*': lambda server: '1',
}


@functools.lru_cache(maxsize=4096)
def parse(text: str) -> list[tuple[Handler, tuple[str, ...]]]:
    """Repeated statements count once."""
    return [parse_one(statement) for statement in dict.fromkeys(filter(None, map(str.strip, text.split(';'))))]


@functools.lru_cache(maxsize=4096)
def parse_one(statement: str) -> tuple[Handler, tuple[str, ...]]:
    for pattern, handler in HANDLERS.items():
        match = re.fullmatch(pattern, statement, re.DOTALL)
        if match:
            return handler, match.groups()
    current().violate('exception', 'the model lacks the statement ' + statement)
