"""The Sentinel of a member: its configuration file, and what it knows of the other members."""
import contextlib
import hashlib
from typing import Callable, NamedTuple, Optional

from .. import resp
from ..member_status import View
from . import files
from .desired import Desired
from .process import SENTINEL_PORT, SERVER_PORT, Line, Process

# A promotion needs several replies to INFO, which Sentinel requests once a second.
MIN_FAILOVER_TIMEOUT_MS = 5000


class State(NamedTuple):
    """What Sentinel has written to its file. During a failover, its replies pair the new epoch with the old primary."""

    primary: str
    epoch: int
    voted: int
    announced: str
    # the addresses of the replicas and of the other Sentinels
    known: frozenset[str]


class Sentinel(Process):
    def __init__(self, desired: Desired, password: str, voters: Callable[[], list[str]]) -> None:
        super().__init__('sentinel', SENTINEL_PORT, password)
        self.desired, self.group, self.voters = desired, desired.config['name'], voters

    def state(self) -> Optional[State]:
        text = files.read(self.path + '.conf') or ''
        lines = [line.replace('"', '').split()[1:] for line in text.splitlines() if line.startswith('sentinel ')]
        values = {line[0]: line[1:] for line in lines}
        if not {'monitor', 'config-epoch', 'current-epoch'} <= values.keys():
            return None
        known = frozenset(line[2] for line in lines if line[0] in ('known-replica', 'known-sentinel'))
        return State(values['monitor'][1], int(values['config-epoch'][1]), int(values['current-epoch'][0]),
                     values.get('announce-ip', [''])[0], known)

    def lines(self, view: View, voted: int, password: str) -> list[Line]:
        """Lists all members, so that a failover is possible although the primary has been down since the start."""
        me, addresses, group = self.desired.name, self.desired.addresses, self.group
        names = [name for name in self.voters() if name in addresses]
        settings = self.settings(password)
        lines: list[Line] = [
            ('monitor', group, addresses[view['primary']], SERVER_PORT, settings.pop('quorum')),
            *((name, group, value) for name, value in settings.items()),
            ('myid', self.id_of(me)), ('announce-ip', addresses[me]), ('announce-port', SENTINEL_PORT),
            ('auth-user', group, 'sentinel'), ('sentinel-user', 'sentinel'), ('sentinel-pass', password),
            ('config-epoch', group, view['epoch']), ('leader-epoch', group, voted), ('current-epoch', voted),
            *(('known-replica', group, addresses[name], SERVER_PORT) for name in names if name != view['primary']),
            *(('known-sentinel', group, addresses[name], SENTINEL_PORT, self.id_of(name))
              for name in names if name != me)]
        return [('sentinel', *line) for line in lines]

    def settings(self, password: str) -> dict[str, resp.Word]:
        after = self.desired.config['failoverAfterMs']
        # a failed election is repeated after twice the failover timeout
        return {'quorum': len(self.voters()) // 2 + 1, 'down-after-milliseconds': after, 'auth-pass': password,
                'failover-timeout': max(after, MIN_FAILOVER_TIMEOUT_MS), 'parallel-syncs': self.desired.declared}

    def configure(self, password: str) -> None:
        for name, value in self.settings(password).items():
            self.set(name, value, ('SENTINEL', 'SET', self.group))
        self.set('sentinel-pass', password, ('SENTINEL', 'CONFIG', 'SET'))

    def save(self) -> None:
        with contextlib.suppress(OSError):  # it gets a new file when it starts
            self.call('SENTINEL', 'FLUSHCONFIG')

    def id_of(self, name: str) -> str:
        """A member that returns with another ID would count twice."""
        return hashlib.sha256(('%s/%s' % (self.desired.namespace, name)).encode()).hexdigest()[:40]

    def outdated(self, view: View) -> Optional[str]:
        """Returns why it needs a new file, or None. By itself, it counts a removed member as a voter for good."""
        state, addresses = self.state(), self.desired.addresses
        if state is None or view['primary'] not in addresses:
            return None
        if state.epoch < view['epoch']:
            return 'epoch %d has begun' % view['epoch']
        has_moved = state.epoch == view['epoch'] and self.desired.name_of(state.primary) is None
        if has_moved or state.announced != addresses[self.desired.name]:
            return 'a Service has a new address'
        removed = state.known - {addresses.get(name, '') for name in [*self.voters(), self.desired.name]}
        # it would discover a member again that still runs
        if removed and not self.is_failing_over():
            others = self.instances('REPLICAS') + self.instances('SENTINELS')
            if all('s_down' in one['flags'] for one in others if one['ip'] in removed):
                return 'it has to forget removed members'
        if self.has_lost_a_successor():
            return 'it was cut off from a replica that had been promoted'
        return None

    def has_lost_a_successor(self) -> bool:
        """On its return, it would demote that primary at once. A new Sentinel first waits for the announcement."""
        replicas = self.instances('REPLICAS')
        is_lost = any(one['role-reported'] == 'master' and 's_down' in one['flags'] for one in replicas)
        return is_lost and not self.has_quorum()

    def is_failing_over(self) -> bool:
        return 'failover_in_progress' in resp.pairs(self.call('SENTINEL', 'PRIMARY', self.group))['flags']

    def has_quorum(self) -> bool:
        try:
            return bool(self.call('SENTINEL', 'CKQUORUM', self.group))
        except OSError:
            return False

    def candidates(self) -> set[Optional[str]]:
        """Returns the replicas that it would choose from. It reads their priorities only every 10 seconds."""
        return {self.desired.name_of(one['ip']) for one in self.instances('REPLICAS')
                if one['flags'] == 'slave' and one['slave-priority'] != '0'}

    def instances(self, kind: str) -> list[dict]:
        return [resp.pairs(one) for one in self.call('SENTINEL', kind, self.group)]
