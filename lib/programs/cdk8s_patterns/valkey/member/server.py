"""The server of a member: its configuration file, and the settings that change at run time."""
import json
import re
import time
from typing import Optional

from ...common import logger
from .. import resp
from ..member_status import DOWN, LOADING, PRIMARY, REPLICA, WAITING
from . import aof, files, space
from .desired import Desired
from .process import SERVER_PORT, Line, Process

# The names of the parameters that the running server has got.
PARAMETERS = files.RUN + 'parameters.json'
# The server would wait 5 s for more replicas, while the primary rejects writes.
DEFAULTS = {'repl-diskless-sync-delay': '0'}
PERSISTENT: list[Line] = [('appendonly', 'yes'), ('aof-load-truncated', 'yes')]
# a cache writes no file, so that it never starts with old entries
VOLATILE: list[Line] = [('appendonly', 'no'), ('repl-diskless-load', 'flush-before-load')]
# Replicas acknowledge once a second.
MAX_LAG_SECONDS = 1
# Beyond it, a replica no longer counts for the fence (config.ts).
SILENT_LAG_SECONDS = 3
REWRITE_RETRY_SECONDS = 60


class Server(Process):
    def __init__(self, desired: Desired, password: str) -> None:
        super().__init__('server', SERVER_PORT, password)
        self.desired = desired
        self.rewrite_at = 0.0

    def observe(self) -> tuple[str, dict[str, str]]:
        """Returns its state, and the fields of INFO."""
        if self.is_waiting():
            return WAITING, {}
        info = self.info('replication', 'persistence', 'keyspace')
        if not info or info['loading'] == '1':
            return LOADING if info else DOWN, info
        return PRIMARY if info['role'] == 'master' else REPLICA, info

    def lines(self, primary: Optional[str], settings: dict[str, resp.Word], rejected: list[dict]) -> list[Line]:
        """Prepares a start as a replica of `primary`, or as the primary, and returns the configuration.

        It leaves out the parameters that this or another member has `rejected` at run time.
        """
        config = self.desired.config
        parameters = {name: value for name, value in config['parameters'].items()
                      if all(one.get(name, [])[:1] != [value] for one in rejected)}
        files.write(PARAMETERS, json.dumps(sorted(parameters)))
        space.remove_unfinished()
        zeros = aof.trim(files.MANIFEST) if config['persistent'] else 0
        if zeros:
            logger.warning('removed %d zero bytes from the end of the append-only file' % zeros)
        if not config['persistent']:
            files.remove(files.DATA + '/dump.rdb')
        return [
            *{**DEFAULTS, **config['startupParameters'], **parameters, **settings}.items(),
            *(PERSISTENT if config['persistent'] else VOLATILE), ('dir', files.DATA), ('save', ''),
            ('primaryuser', 'replication'), ('replica-priority', 0), ('replica-announce-port', SERVER_PORT),
            # until its first sync, a replica would answer with old keys or none
            ('replica-serve-stale-data', 'no'),
            *([('replicaof', self.desired.addresses[primary], SERVER_PORT)] if primary else [])]

    def settings(self, password: str, members: int) -> dict[str, resp.Word]:
        """A primary without a majority stops accepting writes, because another member may have been promoted."""
        lag = self.desired.config['maxLagSeconds']
        return {'primaryauth': password, 'replica-announce-ip': self.desired.addresses[self.desired.name],
                'min-replicas-max-lag': lag, 'min-replicas-to-write': self.confirmations(members)}

    def confirmations(self, members: int) -> int:
        """Returns the number of replicas that a primary needs to accept writes."""
        return members // 2 if self.desired.config['maxLagSeconds'] else 0

    def silence(self, info: dict[str, str]) -> Optional[str]:
        """Describes the replicas that are cut off. Both ends report their links as up for another minute."""
        silent = [self.desired.name_of(one['ip']) for one in replicas(info) if int(one['lag']) > SILENT_LAG_SECONDS]
        names = [name for name in self.desired.names() if name in silent]
        return 'gets no acknowledgements from %s: check the network between them' % ' and '.join(names) if names else None

    def usage(self) -> dict[str, int]:
        """Returns the fields of the status that change slowly, or none if it doesn't respond."""
        info = self.info('memory', 'stats')
        if not info:
            return {}
        buffers = int(info['mem_not_counted_for_evict']) + int(info['mem_clients_normal'])
        return {'used_bytes': int(info['used_memory']) - buffers, 'full_syncs': int(info['sync_full']),
                'buffer_overflows': int(info['client_output_buffer_limit_disconnections'])}

    def retry_rewrite(self, info: dict[str, str]) -> None:
        """After repeated failures, the server itself waits for up to an hour."""
        if info['aof_rewrite_in_progress'] == '0' and time.monotonic() >= self.rewrite_at:
            self.rewrite_at = time.monotonic() + REWRITE_RETRY_SECONDS
            self.call('BGREWRITEAOF')

    def set_parameters(self, parameters: dict[str, str]) -> tuple[dict[str, list[str]], bool]:
        """Returns the rejected parameters, and whether one was removed. Only a restart restores its default."""
        rejected = {}
        for name, value in parameters.items():
            try:
                self.set(name, value)
            except resp.Error as error:
                rejected[name] = [value, str(error)]
        names = set(files.read_json(PARAMETERS) or [])
        applied = parameters.keys() & self.applied.keys()
        if not applied <= names:
            files.write(PARAMETERS, json.dumps(sorted(names | applied)))
        return rejected, not names <= parameters.keys()


def is_stored(info: dict[str, str]) -> bool:
    """Whether the volume surely has its data. After a full sync, it can have the previous data until a rewrite has ended."""
    is_idle = info['aof_rewrite_in_progress'] == info['aof_rewrite_scheduled'] == '0'
    return is_idle and info['aof_enabled'] == '1' and info['aof_last_bgrewrite_status'] == info['aof_last_write_status'] == 'ok'


def has_keys(info: dict[str, str]) -> bool:
    return any(name.startswith('db') for name in info)


def is_writable(info: dict[str, str], confirmations: int) -> bool:
    return int(info.get('min_slaves_good_slaves', confirmations)) >= confirmations


def replicas(info: dict[str, str]) -> list[dict[str, str]]:
    """Returns the replicas of a primary that have finished their full sync. A backup has no port."""
    found = [resp.attributes(value) for name, value in info.items() if re.fullmatch(r'slave\d+', name)]
    return [one for one in found if one.get('state') == 'online' and one.get('port') == str(SERVER_PORT)]


def current_replicas(info: dict[str, str]) -> list[str]:
    """Returns the addresses of the replicas that are neither frozen nor partitioned."""
    return [one['ip'] for one in replicas(info) if int(one['lag']) <= MAX_LAG_SECONDS]
