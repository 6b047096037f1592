"""The sidecar of each member: sets the pod's role label, serves probes and metrics, and bootstraps or joins the group (healing.py)."""
import http.client
import os
import sys
import time
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Optional

from ...common import kube_api
from ...common.log_once import LogOnce
from ...daemon import main_loop
from ...engine import image_check
from ...engine.member import displacement, password_rotation, peers
from ...engine.member.renewal import Renewal
from ...engine.observation import poll
from .. import group, gtids, healing, requirements
from ..bootstrap_marker import Marker, data_holders
from ..member_status import Status, Statuses
from ..sql import LOGIN_SECONDS, Session, command, is_down
from . import accounts, given_up_data, lost_sessions, metrics, restore_request, server_metrics, settings, shutdown, transaction_limit
from .bootstrap_gate import BootstrapGate
from .maintenance import Maintenance
from .probes import ProbeServer
from .role_publisher import RolePublisher
from .stalled_recovery import StalledRecovery

# Between reconcile loops, and while a member is unreachable: an election may follow about a second later.
PAUSE_SECONDS, FAILOVER_PAUSE_SECONDS = 1, 0.1
# Between two loops, a much cheaper query detects a switchover.
WATCH_SECONDS = 0.25
# A lost node doesn't respond at all, and a busy server may need this long for a login.
CONNECT_SECONDS = 5
# A server on a busy node may miss a check and still serve clients, so it keeps its label for a while. A status stays valid for as long as a slow
# API server can delay the next check.
UNRESPONSIVE_SECONDS, STATUS_VALID_SECONDS = 10, 20
FAILURES = (OSError, http.client.HTTPException, ValueError, KeyError)


class Actor:
    def __init__(self, me: str, namespace: str) -> None:
        self.me, self.namespace, self.cluster = me, namespace, me.rsplit('-', 1)[0]
        self.marker, self.session = Marker(namespace, self.cluster), Session(lambda: command(connect_timeout=LOGIN_SECONDS))
        self.sessions: dict[str, Session] = {}
        self.clone_thread = ThreadPoolExecutor(1)
        self.clone: Optional[Future] = None
        self.log = LogOnce()
        self.label = RolePublisher(me, namespace, self.marker)
        self.responded_at, self.is_down = time.monotonic(), False
        self.group_size: Optional[int] = None
        self.last_status: tuple[Optional[Status], float] = None, 0
        self.queries = server_metrics.threads()
        self.renewal = Renewal()
        self.gate = BootstrapGate(self.marker)
        self.recovery = StalledRecovery(self.session.line)

    def reconcile(self) -> float:
        """Runs one reconcile loop. Returns the seconds until the next one."""
        mine = self.local_status()
        now = time.monotonic()
        self.last_status, self.responded_at = (mine, now), now if mine else self.responded_at
        if mine:
            self.limit_transactions(mine)
        # if a dead server kept the label until it is back, that change would delay kube-proxy just before the election
        if mine or self.is_down or now - self.responded_at > UNRESPONSIVE_SECONDS:
            self.label.publish(mine)
        if mine is None:
            return PAUSE_SECONDS
        self.reload_tls()
        if shutdown.begun() or settings.ON_TRIAL.exists() or self.is_cloning():
            return PAUSE_SECONDS
        if self.recovery.needs_restart(mine, now):
            self.log('the recovery makes no progress: restarting the server', level='WARNING')
            shutdown.request_restart()
            return PAUSE_SECONDS
        if healing.is_online(mine):
            self.log(None)
            self.close_sessions()
            given_up_data.record_membership()
            self.gate.follow_provisioning()
            lost = group.has_shrunk(self.group_size, mine)
            stable = group.all_online(mine)
            if lost and stable:
                group.drop_stale_connections()
            # other members join a sole member only after it has raised its expel timeout (healing.py)
            expel_timeout = group.expel_timeout(mine)
            if mine['cloning'] or mine['offline'] or mine['expel_timeout'] != expel_timeout:
                group.finish_join(expel_timeout)
            if stable or not lost:
                self.group_size = len(mine['group'])
            return FAILOVER_PAUSE_SECONDS if 'UNREACHABLE' in mine['group'].values() else PAUSE_SECONDS
        self.group_size = 0
        self.heal(mine)
        return PAUSE_SECONDS

    def heal(self, mine: Status) -> None:
        """Decides and runs the step of a member that isn't online."""
        declared, marker = group.declared(), None
        hosts, statuses = declared, self.statuses(declared, mine)
        if not healing.any_online(statuses):
            marker = self.marker.read()
            # A scaled-down member may still be the primary: its preStop hook waits for a successor. And after a
            # scale-up, new members can be in the group before members.json and the marker have them.
            others = {*data_holders(marker), *peers.see(self.me).leaving} - set(declared)
            domain = min(declared.values()).partition('.')[2]
            away = {name: '%s.%s' % (name, domain) for name in sorted(others)}
            hosts, statuses = {**declared, **away}, {**statuses, **self.statuses(away, mine)}

        def decide() -> healing.Step:
            return healing.decide(self.me, {name: statuses[name] for name in declared}, marker,
                                  {name: statuses[name] for name in hosts if name not in declared})

        step = decide()
        if step.what == 'restart':
            # The claim excludes another member's restart only after the marker was read, so the statuses must be newer.
            statuses = self.statuses(hosts, mine)
            step = decide()
        # without the marker, only its claim shows that a removed member had data
        if step.what == 'bootstrap' and marker is None and self.has_unknown_claims(len(declared), statuses):
            step = healing.Step('wait', 'the claim of a removed member may have data')
        displaces = step.what == 'join' and healing.empty(mine) and displacement.reason_to_stay_empty(self.me)
        if displaces:
            step = healing.Step('wait', '%s %s' % (self.me, displaces))
        self.log(': '.join(step) if step.why else None)
        self.act(step, mine, statuses, hosts)

    def has_unknown_claims(self, declared: int, statuses: Statuses) -> bool:
        """Whether a removed member has a claim, and doesn't report that it is empty."""
        removed = [statuses.get('%s-%d' % (self.cluster, number)) for number in peers.removed_claims(self.me, declared)]
        return not all(status and healing.empty(status) for status in removed)

    def rest(self, seconds: float) -> None:
        """Waits for the next loop. It begins early if an online member is promoted or demoted, or its server ends."""
        mine, until = self.last_status[0], time.monotonic() + seconds
        while mine and healing.is_online(mine) and until - time.monotonic() > WATCH_SECONDS:
            time.sleep(WATCH_SECONDS)
            try:
                if group.is_read_only(self.session) != mine['read_only']:
                    return
            except OSError:
                return
        time.sleep(max(until - time.monotonic(), 0))

    def readiness(self) -> tuple[bool, str]:
        """Returns whether the member is ready, and its state."""
        mine = recent(self.last_status)
        if mine and healing.is_online(mine) and self.gate.is_unprovisioned():
            return False, 'restored, and waiting for the passwords of the declared users'
        return (healing.is_online(mine), mine['state']) if mine else (False, 'no response')

    def metrics(self) -> str:
        """Returns the metrics of the last check, and of the last queries."""
        return metrics.text(recent(self.last_status), [row for thread in self.queries for row in thread.scrape(metrics.PREFIX)])

    def limit_transactions(self, mine: Status) -> None:
        size = transaction_limit.needed_cache_size(mine)
        try:
            if size:
                self.session.line('set global max_binlog_cache_size = %d; select 1' % size)
        except OSError as error:
            self.log('cannot set max_binlog_cache_size: %s' % error, level='WARNING')

    def reload_tls(self) -> None:
        try:
            self.renewal.on_change(group.reload_tls)
        except (OSError, ValueError) as error:
            self.log('cannot reload the certificates: %s' % error, level='WARNING')

    def local_status(self) -> Optional[Status]:
        try:
            return group.session_status(self.session)
        except (OSError, ValueError) as error:
            self.log('cannot query the local server: %s' % error, level='WARNING')
            self.is_down = is_down(error)
            # a restarted server has the passwords that its container started with
            password_rotation.load(accounts.VARIABLES)
            return None

    def statuses(self, hosts: dict[str, str], mine: Status) -> Statuses:
        """Queries all members in parallel, because statuses from different moments may be inconsistent."""
        others = {name: host for name, host in hosts.items() if name != self.me}
        results = poll(lambda _, host: self.remote_status(host), others)
        return {name: mine if name == self.me else results[name] for name in hosts}

    def remote_status(self, host: str) -> Optional[Status]:
        """Returns the status of another member, or None. The session is reused until this member has joined."""
        try:
            return group.session_status(self.sessions.setdefault(host, Session(lambda: command(host, connect_timeout=CONNECT_SECONDS))))
        except (OSError, ValueError):
            return None

    def unconfirmed(self, mine: Status) -> Optional[str]:
        """Returns why a clone may not replace the member's data yet, or None."""
        if healing.empty(mine):
            return None
        found = peers.find_statefulset(self.me)
        return healing.clone_request(found['metadata'], self.me, mine) if found else 'waiting for the StatefulSet before cloning'

    def is_cloning(self) -> bool:
        """Returns whether a clone is running. It ends with a restart of the server, or with an error.

        The loop that sees it end does nothing either, because its status may be that of the replaced data.
        """
        if self.clone is None or not self.clone.done():
            return self.clone is not None
        self.log('the clone has ended: %s' % self.clone.exception())
        self.clone = None
        return True

    def close_sessions(self) -> None:
        for session in self.sessions.values():
            session.end()
        self.sessions.clear()

    def act(self, step: healing.Step, mine: Status, statuses: Statuses, hosts: dict[str, str]) -> None:
        if step.what == 'join' and (healing.needs_clone(mine, statuses)
                                    or given_up_data.must_be_replaced(self.me, mine, self.marker)):
            why = self.unconfirmed(mine)
            if why:
                self.log(why)
            else:
                self.clone = self.clone_thread.submit(group.clone, hosts[healing.donor(statuses)])
        elif step.what == 'join':
            online = healing.online_members(statuses)
            group.join(online[step.why]['name'], [hosts[name] for name in online])
        elif step.what == 'bootstrap':
            restores = None if self.gate.awaits_snapshots(self.me) else self.gate.restores()
            marker = None if restores is None else self.marker.create(mine['uuid'], self.me)
            if not marker or marker.get('founder') != mine['uuid']:
                return
            if restores:
                restore_request.REQUEST.write_text(mine['uuid'])
            else:
                self.gate.begin_empty()
                group.bootstrap(marker['name'], hosts.values())
        elif step.what == 'restart' and self.gate.may_restart(healing.transactions(mine)):
            if self.marker.claim(self.me, group.declared()):
                name = mine['name'] or healing.group_name(statuses) or (self.marker.read() or {}).get('name')
                # a clone that has never joined can be the last copy
                group.bootstrap(name or gtids.largest_source(mine['executed']), hosts.values())
        elif step.what == 'kill':
            shutdown.request_restart()


def recent(sample: tuple[Optional[Status], float]) -> Optional[Status]:
    """Returns the value of a (value, time) pair, or None if it is outdated."""
    value, when = sample
    return None if time.monotonic() - when > STATUS_VALID_SECONDS else value


def main() -> None:
    main_loop.exit_on_sigterm()
    # the kubelet starts the server only after this sidecar
    image_check.exit_if(requirements.lacking())
    actor = Actor(os.environ['HOSTNAME'], kube_api.read('namespace'))
    ProbeServer(actor.readiness, actor.metrics).start()
    lost_sessions.start()
    Maintenance(actor.me, actor.namespace, lambda: recent(actor.last_status), actor.gate.reason).start()
    password_rotation.Rotation(
        sys.argv[1], accounts.VARIABLES, accounts.change_passwords, group.MAX_PASSWORD_BYTES, repair=accounts.Repair()).start()

    def step() -> float:
        try:
            return actor.reconcile()
        except FAILURES as error:
            actor.log('retrying after an error: %s' % (str(error) or repr(error)), level='WARNING')
            return PAUSE_SECONDS

    main_loop.run(step, heartbeat=None, pause=actor.rest)


if __name__ == '__main__':
    main()
