"""The switchover of a terminating primary: stops the server cleanly, and makes Patroni release the leader lock.

If no member remains that could be promoted, Patroni itself stops the server and releases the lock. A server stopped here would be restarted and
promoted meanwhile, to a timeline that the other members don't know.

A clean shutdown sends all remaining WAL to the standbys. Patroni then finds its server stopped, and the best standby is promoted at once. Patroni's
own switchover does the same, but waits a full second. In a scale-down, the hook names a remaining member that has every acknowledged write.

After a force deletion, the hook releases the lock itself. Patroni would first query the other members, which NetworkPolicies no longer allow, and
the API server soon rejects the pod's token.
"""
import contextlib
import os
import re
import socket
import subprocess
import time
from typing import Optional

from ...common import kube_api, logger
from ...engine.member import peers, role_label
from ...engine.scale_down import followers, is_force_deleted, is_scaled_down
from .. import patroni_api
from . import neighbours, pooler_drain, service_label, system_passwords
from .pid_file import postmaster
from .shutdown import streaming, switchover_candidate, switchover_complete

# The checkpoint may have much to write, and the promoted standby much to replay.
TIMEOUT_SECONDS = 20
# Of the local Patroni. The other pods are checked once a second, which leaves the CPU to the promotion.
CHECKS_PER_SECOND = 5
# In a full shutdown, pods are deleted one after the other. The server continues to serve during this delay.
RECHECK_SECONDS = 1.5
# The end of that delay, for one loop of Patroni.
LOOP_SECONDS = 0.4
# Patroni responds only after the promotion, and keeps the request if the client doesn't wait.
REQUEST_SECONDS = 0.5
# For each standby, after a force deletion in a scale-down: the kubelet ends the hook after a second or two.
REACH_SECONDS = 0.1
# After a force deletion. The standbys have the remaining WAL by then, but a checkpoint or the archiving can outlast the
# pod, which would leave the lock to its replacement.
FORCED_STOP_SECONDS = 0.35
# From the successor's leader lock to its label, and from there to kube-proxy's next update.
LABEL_SECONDS, KUBE_PROXY_SECONDS = 3, 1


def switchover(member, seen, away):
    """Switches over. `seen` is the observation that led to this decision."""
    me, programs, data = member.name, member.programs, member.data
    forced = is_force_deleted(me, seen.leaving)
    # after a force deletion no client reaches this member, so every check prolongs the outage
    if forced and not away:
        disconnect_consumers(member, seen.status)
        stop(programs, data, FORCED_STOP_SECONDS)
        withdraw_status(me)
        release(me, data)
        return
    if forced:
        if not any(responding(me, seen, REACH_SECONDS)):
            return  # NetworkPolicies block this pod already, or the other members were force-deleted too
    else:
        checkpoint(programs, member.folder)
        await_pause_of_patroni()
        seen = member.observe(peers.declared_members(me), away)
        if seen.step != 'switchover':
            return  # the other members are terminating now, or no longer stream
        pooler_drain.drain(system_passwords.local_sql(programs + '/psql', member.folder))
    disconnect_consumers(member, seen.status)
    stop(programs, data)
    candidate = None
    if away:
        candidate = switchover_candidate(end_of_wal(programs, data), seen.status.get('timeline'), dict(responding(me, seen)), seen.confirming)
    request_failover(candidate)
    for turn in range(TIMEOUT_SECONDS * CHECKS_PER_SECOND):
        if switchover_complete(patroni_api.call('localhost', 'GET', '/patroni')):
            await_service(me)
            return
        if turn % CHECKS_PER_SECOND == CHECKS_PER_SECOND - 1:
            (_, leaving, *_), _ = neighbours.observe(me)
            if all(terminating for name, terminating in leaving.items() if name != me):
                return
        time.sleep(1 / CHECKS_PER_SECOND)


def await_service(me: str) -> None:
    """Keeps the pod until the Service has left it. A stopped server refuses connections, but those to a removed pod hang."""
    with contextlib.suppress(OSError):
        for _ in range(LABEL_SECONDS * CHECKS_PER_SECOND):
            labelled = role_label.holders(kube_api.read('namespace'), peers.statefulset(me), LABEL_SECONDS)
            if any(pod['metadata']['name'] != me for pod in labelled):
                break
            time.sleep(1 / CHECKS_PER_SECOND)
    time.sleep(KUBE_PROXY_SECONDS)


def checkpoint(programs, folder):
    # with little left to write, the stop itself is short
    subprocess.run([programs + '/psql', '-h', folder, '-U', 'postgres', '-d', 'postgres', '-c', 'checkpoint'], timeout=60, check=True)


def await_pause_of_patroni() -> None:
    """Waits for RECHECK_SECONDS, and moves Patroni's loop to their end, so that the server stops between two loops.

    A loop that loses its connection to the server sleeps for a second before it releases the lock.
    """
    time.sleep(RECHECK_SECONDS - LOOP_SECONDS)
    with contextlib.suppress(OSError):
        patroni_api.wake(LOOP_SECONDS)
    time.sleep(LOOP_SECONDS)


def disconnect_consumers(member, status):
    """A clean shutdown waits until each receiver has all WAL. Some logical consumers never confirm it, and a copy may be stalled."""
    if any(receiver.get('usename', 'replicator') != 'replicator' or receiver.get('application_name') == 'pg_basebackup'
           for receiver in status.get('replication', [])):
        try:
            system_passwords.local_sql(member.programs + '/psql', member.folder)(
                "select pg_terminate_backend(active_pid) from pg_replication_slots where slot_type = 'logical';"
                "select pg_terminate_backend(pid) from pg_stat_replication where application_name = 'pg_basebackup'")
        except OSError as error:
            logger.warning('can\'t disconnect the logical consumers: %s' % error)


def stop(programs: str, data: str, patience: Optional[float] = None) -> None:
    """Stops the server, and aborts its shutdown after `patience` seconds. Patroni detects that in its next loop."""
    command = [programs + '/pg_ctl', 'stop', '-D', data, '-t', str(TIMEOUT_SECONDS)]
    try:
        subprocess.run([*command, '-m', 'fast'], check=True, timeout=patience)
    except subprocess.TimeoutExpired:
        subprocess.run([*command, '-m', 'immediate'], check=False)  # it fails if the server has just stopped


def end_of_wal(programs, data):
    """Returns the position of the shutdown checkpoint, which follows all writes."""
    output = subprocess.run([programs + '/pg_controldata', data], check=True, stdout=subprocess.PIPE, universal_newlines=True,
                          env=dict(os.environ, LC_ALL='C')).stdout
    high, low = re.search(r'Latest checkpoint location:\s+(\w+)/(\w+)', output).groups()
    return (int(high, 16) << 32) + int(low, 16)


def responding(me, seen, timeout=1):
    """Yields the name and status of each standby that was streaming, remains, and responds at its pod's IP address."""
    for name in followers(me, streaming(seen.status), seen.leaving, seen.confirming):
        stays = name != me and not seen.leaving.get(name, True) and not is_scaled_down(name, seen.declared)
        answer = neighbours.status(seen.addresses[name], timeout) if stays else None
        if answer:
            yield name, answer


def withdraw_status(me: str) -> None:
    """Removes what this Patroni has written to the pod that replaces its own. The standbys would wait two seconds for a response from there.

    A requested switchover spares that wait too, but then the standby that loses the election sleeps as long, and confirms no write.
    """
    with contextlib.suppress(OSError):
        role_label.put(kube_api.read('namespace'), me, None, role_label.RELEASE_TIMEOUT_SECONDS, service_label.BOTH, annotations={'status': None})


def release(me: str, data: str) -> None:
    """Releases the lock of a stopped primary as Patroni does, which has the same effect as its expiry.

    The request fails if the lock has changed. Patroni renews it before it promotes a server that it has started again.
    """
    store = neighbours.store(me)
    lock = store.metadata('leader')
    if lock.get('annotations', {}).get('leader') == me and postmaster(data) is None:
        store.patch_config_map('leader', {'leader': None}, resourceVersion=lock['resourceVersion'])


def request_failover(name):
    """Requests a failover to a member, or an election if `name` is None or is rejected."""
    try:
        if name is not None:
            patroni_api.call('localhost', 'POST', '/failover', {'candidate': name}, REQUEST_SECONDS)
            return
    except socket.timeout:
        return
    except OSError as error:
        logger.warning('the failover to %s was rejected: %s' % (name, error))
    patroni_api.wake()
