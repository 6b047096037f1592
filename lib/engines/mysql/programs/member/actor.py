"""The sidecar of each member: sets the pod's role label, serves probes and metrics, and bootstraps or joins the group (healing.py)."""
import http.client
import os
import signal
import sys
import time
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Optional, TypeVar

import accounts
import group
import healing
import image_check
import kube_api
import metrics
import password_rotation
import peers
import requirements
import restore_request
import roles
import settings
import shutdown
import transaction_limit
from bootstrap_gate import BootstrapGate
from bootstrap_marker import Marker, data_holders, needed_patch
from log_once import LogOnce
from maintenance import Maintenance
from member_status import Counters, Status, Statuses
from probes import ProbeServer
from renewal import Renewal
from scale_down import is_scaled_down
from sql import LOGIN_SECONDS, Session, command
from stalled_recovery import StalledRecovery

# Between checks of the local server, which reuse a session, and between checks of all members, which may need a login at each.
PAUSE_SECONDS, GROUP_CHECK_SECONDS = 0.25, 1
# A lost node doesn't respond at all, and a busy server may need this long for a login.
CONNECT_SECONDS = 5
# How often an unchanged label is set again, and the primary checks the marker and the other members' labels.
REFRESH_SECONDS, AFTER_FAILURE_SECONDS = 5, 1
# A server on a busy node may miss a check and still serve clients, so it keeps its label for a while. A status stays valid for as long as a slow
# API server can delay the next check.
UNRESPONSIVE_SECONDS, STATUS_VALID_SECONDS = 10, 20
# For how long after a scrape the counters are collected in advance, so that a scrape never waits for the server; and the query's timeout.
SCRAPED_SECONDS, COUNT_SECONDS = 600, 2
FAILURES = (OSError, http.client.HTTPException, ValueError, KeyError)

Sample = TypeVar('Sample')


class Actor:
    def __init__(self, me: str, namespace: str) -> None:
        self.me, self.namespace, self.cluster = me, namespace, me.rsplit('-', 1)[0]
        self.marker, self.session = Marker(namespace, self.cluster), Session(lambda: command(connect_timeout=LOGIN_SECONDS))
        self.sessions: dict[str, Session] = {}
        self.clone_thread = ThreadPoolExecutor(1)
        self.clone: Optional[Future] = None
        self.log = LogOnce()
        # the role and the view ID
        self.labelled: Optional[tuple[Optional[str], Optional[str]]] = None
        self.due, self.responded_at = 0.0, time.monotonic()
        self.group_size: Optional[int] = None
        self.last_status: tuple[Optional[Status], float] = None, 0
        self.counters: tuple[Optional[Counters], float] = None, 0
        self.scraped_at: Optional[float] = None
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
        if mine or now - self.responded_at > UNRESPONSIVE_SECONDS:
            self.publish_role(mine)
        if mine is None:
            return GROUP_CHECK_SECONDS
        self.collect_counters(now)
        self.reload_tls()
        if shutdown.begun() or settings.ON_TRIAL.exists() or self.is_cloning():
            return GROUP_CHECK_SECONDS
        if self.recovery.needs_restart(mine, now):
            self.log('the recovery makes no progress: restarting the server')
            shutdown.request_restart()
            return GROUP_CHECK_SECONDS
        if healing.is_online(mine):
            self.log(None)
            self.close_sessions()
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
            return PAUSE_SECONDS
        self.group_size = 0
        hosts = group.declared()
        statuses, marker = self.statuses(hosts, mine), None
        scaled_down: Statuses = {}
        if not healing.any_online(statuses):
            marker = self.marker.read()
            # a scaled-down member may still be the primary: its preStop hook waits for a successor
            removed = data_holders(marker) - set(hosts) if self.me in hosts else ()
            away = {name: '%s.%s' % (name, hosts[self.me].partition('.')[2]) for name in removed}
            scaled_down, hosts = self.statuses(away, mine), {**hosts, **away}
        step = healing.decide(self.me, statuses, marker, scaled_down)
        self.log(': '.join(step) if step.why else None)
        self.act(step, mine, {**statuses, **scaled_down}, hosts)
        return GROUP_CHECK_SECONDS

    def readiness(self) -> tuple[bool, str]:
        """Returns whether the member is ready, and its state."""
        mine = recent(self.last_status)
        if group.is_primary(mine) and self.gate.is_unprovisioned():
            return False, 'restored, and waiting for the passwords of the declared users'
        return (healing.is_online(mine), mine['state']) if mine else (False, 'no response')

    def metrics(self) -> str:
        """Returns the metrics of the last check, and enables the collection of counters."""
        self.scraped_at = time.monotonic()
        return metrics.text(recent(self.last_status), recent(self.counters))

    def collect_counters(self, now: float) -> None:
        """Queries the counters, if Prometheus has scraped recently."""
        if self.scraped_at is None or now - self.scraped_at > SCRAPED_SECONDS or now - self.counters[1] < REFRESH_SECONDS:
            return
        self.counters = None, now
        try:
            self.counters = group.session_counters(self.session, COUNT_SECONDS), now
        except (OSError, ValueError) as error:
            self.log('cannot collect metrics: %s' % error)

    def limit_transactions(self, mine: Status) -> None:
        size = transaction_limit.needed_cache_size(mine)
        try:
            if size:
                self.session.line('set global max_binlog_cache_size = %d; select 1' % size)
        except OSError as error:
            self.log('cannot set max_binlog_cache_size: %s' % error)

    def reload_tls(self) -> None:
        try:
            self.renewal.on_change(group.reload_tls)
        except (OSError, ValueError) as error:
            self.log('cannot reload the certificates: %s' % error)

    def local_status(self) -> Optional[Status]:
        try:
            return group.session_status(self.session)
        except (OSError, ValueError) as error:
            self.log('cannot query the local server: %s' % error)
            # a restarted server has the passwords that its container started with
            password_rotation.load(accounts.VARIABLES)
            return None

    def statuses(self, hosts: dict[str, str], mine: Status) -> Statuses:
        """Queries all members in parallel, because statuses from different moments may be inconsistent."""
        others = {name: host for name, host in hosts.items() if name != self.me}
        with ThreadPoolExecutor(max(len(others), 1)) as pool:
            results = dict(zip(others, pool.map(self.remote_status, others.values())))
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
        """Returns whether a clone is running. It ends with a restart of the server, or with an error."""
        if self.clone is None or not self.clone.done():
            return self.clone is not None
        self.log('the clone has ended: %s' % self.clone.exception())
        self.clone = None
        return False

    def close_sessions(self) -> None:
        for session in self.sessions.values():
            session.end()
        self.sessions.clear()

    def act(self, step: healing.Step, mine: Status, statuses: Statuses, hosts: dict[str, str]) -> None:
        if step.what == 'join' and healing.needs_clone(mine, statuses):
            why = self.unconfirmed(mine)
            if why:
                self.log(why)
            else:
                self.clone = self.clone_thread.submit(group.clone, hosts[healing.donor(statuses)])
        elif step.what == 'join':
            online = healing.online_members(statuses)
            group.join(online[step.why]['name'], [hosts[name] for name in online])
        elif step.what == 'bootstrap':
            restores = self.gate.restores()
            marker = None if restores is None else self.marker.create(mine['uuid'], self.me)
            if not marker or marker.get('founder') != mine['uuid']:
                return
            if restores:
                restore_request.REQUEST.write_text(mine['uuid'])
            else:
                self.gate.begin_empty()
                group.bootstrap(marker['name'], hosts.values())
        elif step.what == 'restart' and self.gate.may_restart(healing.transactions(mine)) and self.marker.claim(self.me):
            group.bootstrap(mine['name'] or (self.marker.read() or {})['name'], hosts.values())
        elif step.what == 'kill':
            shutdown.request_restart()

    def publish_role(self, mine: Optional[Status]) -> None:
        """Sets the role label: immediately when the role changes, otherwise periodically."""
        now = (roles.role(mine), mine['view'] if mine else None)
        if now == self.labelled and time.monotonic() < self.due:
            return
        self.labelled = now
        try:
            if mine and now[0] == roles.PRIMARY:
                self.publish_primary(mine)
            else:
                roles.put(self.namespace, self.me, now[0])
            self.due = time.monotonic() + REFRESH_SECONDS
        except FAILURES as error:
            self.due = time.monotonic() + AFTER_FAILURE_SECONDS
            print('cannot set the role label: %s' % error, flush=True)

    def publish_primary(self, mine: Status) -> None:
        hosts = group.declared()
        found = roles.holders(self.namespace, self.cluster)
        kept_by = next((name for name, view_id in found.items() if name != self.me and not self.may_take(mine, view_id, hosts.get(name))), None)
        if kept_by:
            print('%s keeps the primary label: it has a newer view, or reports that it is the primary' % kept_by, flush=True)
            return
        if found.get(self.me) != mine['view']:
            roles.put(self.namespace, self.me, roles.PRIMARY, mine['view'])
        for name in found:
            if name != self.me:
                roles.put(self.namespace, name, None)
        marker = self.marker.read() or self.marker.create(mine['uuid'], self.me, mine['name'])
        if data_holders(marker) - set(mine['group']):
            # the kubelet updates members.json up to a minute after a scale-down, and all members may be killed before that
            number = peers.declared_members(self.me)
            hosts = {name: host for name, host in hosts.items() if not is_scaled_down(name, number)}
        changed = marker and needed_patch(marker, mine, hosts)
        if changed:
            self.marker.change(changed)
        for name in roles.stale_replicas(self.namespace, self.cluster, mine['group']):
            roles.put(self.namespace, name, None)

    @staticmethod
    def may_take(mine: Status, view_id: str, host: Optional[str]) -> bool:
        return roles.may_take(mine['view'], view_id, lambda: host is not None and group.is_primary(group.query_status(host)))


def recent(sample: tuple[Optional[Sample], float]) -> Optional[Sample]:
    """Returns the value of a (value, time) pair, or None if it is outdated."""
    value, when = sample
    return None if time.monotonic() - when > STATUS_VALID_SECONDS else value


def main() -> None:
    # process 1 has no default handler for SIGTERM
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    # the kubelet starts the server only after this sidecar
    image_check.exit_if(requirements.lacking())
    actor = Actor(os.environ['HOSTNAME'], kube_api.read('namespace'))
    ProbeServer(actor.readiness, actor.metrics).start()
    Maintenance(actor.me, actor.namespace, lambda: recent(actor.last_status), actor.gate.reason).start()
    password_rotation.Rotation(sys.argv[1], accounts.VARIABLES, accounts.change_passwords, max_bytes=group.MAX_PASSWORD_BYTES).start()
    while True:
        pause: float = GROUP_CHECK_SECONDS
        try:
            pause = actor.reconcile()
        except FAILURES as error:
            actor.log('retrying after an error: %s' % (str(error) or repr(error)))
        time.sleep(pause)


if __name__ == '__main__':
    main()
