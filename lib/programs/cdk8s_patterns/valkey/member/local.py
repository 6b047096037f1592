"""The parts of a member that the loops of its agent share, and its status."""
import secrets
import time
from typing import Optional

from ...engine import observation
from .. import member_status
from ..member_status import DOWN, PRIMARY, REPLICA, Status, View
from . import files, own_limit, server, space
from .desired import Desired
from .record import Record
from .sentinel import Sentinel
from .start_rule import Group

# Of the user `agent`. It never leaves the pod, so that no change of a Secret can lock the agent out.
PASSWORD = files.RUN + 'agent-password'
# Between two checks of the server: during a failover, and otherwise, when they are a large part of the idle CPU time.
WATCH_SECONDS, IDLE_SECONDS = 0.1, 0.25
MEASURE_SECONDS = 5
MAX_FAILED_STARTS = 2


class Local:
    def __init__(self, name: str) -> None:
        self.name, self.desired = name, Desired(name)
        self.persistent: bool = self.desired.config['persistent']
        # a member keeps the protocol that it has started with
        self.tls: bool = self.desired.config['tls']
        self.password = files.read(PASSWORD) or secrets.token_hex(32)
        files.write(PASSWORD, self.password)
        self.record = Record(name, self.desired.config['name'], self.persistent)
        self.server = server.Server(self.desired, self.password)
        self.sentinel = Sentinel(self.desired, self.password, self.voters)
        # the result of a switchover that Sentinel has failed to record
        self.switched: Optional[View] = None
        # the state of the server, the fields of INFO, and the view of Sentinel, which is read last
        self.seen: tuple[str, dict[str, str], View] = DOWN, {}, self.record.content['view']
        self.watched_at = time.monotonic()
        # the part of the status that the loops report
        self.report: dict = {'sentinel': False, 'accepts': None, 'uses': None, 'revision': None, 'needs_restart': False,
                             'why': None, 'label': None, 'free_bytes': None, 'used_bytes': 0, 'full_syncs': 0, 'buffer_overflows': 0}
        self.memory_limit = own_limit.of_pod()
        # the lowest `maxmemory` of the members with smaller pods
        self.ceiling: Optional[int] = None
        # since the server has last served
        self.starts = 0
        self.has_files = self.persistent and files.exists(files.MANIFEST)
        self.watch()
        # whether the preStop hook holds this member until it has taken over from the removed members
        self.awaits_scale_down = False

    def watch(self) -> float:
        self.seen = (*self.server.observe(), self.view())
        self.watched_at = time.monotonic()
        status = self.status()
        return IDLE_SECONDS if status['linked'] or status['replicas'] or status['members'] == 1 else WATCH_SECONDS

    def measure(self) -> float:
        self.report.update(self.server.usage(), free_bytes=space.free_bytes())
        if self.memory_limit:
            self.ceiling = own_limit.ceiling(self.memory_limit, self.group().responding)
        return MEASURE_SECONDS

    def view(self) -> View:
        state, recorded = self.sentinel.state(), self.record.content['view']
        if self.switched and self.switched['epoch'] > recorded['epoch']:
            recorded = self.switched
        primary = state and self.desired.name_of(state.primary)
        if state and primary and state.epoch >= recorded['epoch']:
            return View(epoch=state.epoch, primary=primary)
        return recorded

    def status(self) -> Status:
        return self.observe()[0]

    def observe(self) -> tuple[Status, dict[str, str]]:
        """Returns the status, and the fields of INFO that it is derived from."""
        (state, info, view), record, report = self.seen, self.record.content, self.report
        name_of, is_replica = self.desired.name_of, state == REPLICA
        online = [name_of(one['ip']) for one in server.replicas(info)] if state == PRIMARY else []
        is_serving = state in (PRIMARY, REPLICA)
        position = self.record.position(is_serving)
        may_have_keys = bool(position) or (server.has_keys(info) if is_serving else self.has_files)
        return Status(
            name=self.name, state=state, upstream=name_of(info.get('master_host', '')), tls=self.tls,
            linked=is_replica and info['master_link_status'] == 'up', promotable=info.get('slave_priority', '0') != '0',
            replicas=sorted(filter(None, online)), view=max(view, record['view'], key=lambda one: one['epoch']),
            position=position, members=record['members'], origin=record['origin'], source=record['source'],
            write_fails=self.record.write_fails or info.get('aof_last_write_status') == 'err',
            may_have_keys=self.persistent and may_have_keys, start_fails=self.starts > MAX_FAILED_STARTS and not is_serving,
            rewrite_fails=info.get('aof_last_bgrewrite_status') == 'err', free_bytes=report['free_bytes'],
            used_bytes=report['used_bytes'], full_syncs=report['full_syncs'], buffer_overflows=report['buffer_overflows'],
            memory_limit=self.memory_limit, maxmemory=int(self.desired.config['parameters']['maxmemory']),
            sentinel=report['sentinel'], accepts=report['accepts'], uses=report['uses'], revision=report['revision'],
            counted=record['counted'], rejected=record['rejected'], needs_restart=report['needs_restart'],
            declared=self.desired.declared, why=report['why'] or report['label']), info

    def fetch(self, name: str) -> Optional[Status]:
        status = member_status.fetch(self.desired.addresses.get(name))
        return status if status and status['name'] == name else None

    def voters(self) -> list[str]:
        """Returns the declared members, and removed members until a primary has recorded their removal."""
        return self.desired.names(self.record.content['members'] if self.persistent else 0)

    def group(self) -> Group:
        """Polls the voters. Without a record of them, each member with a claim may be one."""
        names = self.voters() if self.record.content['members'] else self.desired.names(self.desired.existing or 0)
        peers = observation.poll(lambda name, _: self.fetch(name), {name: name for name in names if name != self.name})
        return Group(self.status(), peers, self.persistent, self.desired.namespace)
