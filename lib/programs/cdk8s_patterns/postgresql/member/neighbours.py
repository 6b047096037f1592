"""Observes the cluster for a terminating member: its own status, the primary, and the sync state."""
import urllib.error
from typing import Optional

from ...common import kube_api
from ...engine.member import peers
from .. import patroni_api, patroni_state
from . import shutdown


def confirmations(me: str) -> int:
    """Returns the minimum number of standbys that a commit waits for. A hibernating cluster needs no more commits."""
    return 1 if patroni_state.is_strict(store(me).config()) and not peers.unfinished_scale_down(me) else 0


def observe(me: str) -> tuple[tuple, dict[str, str]]:
    """Returns the arguments of `shutdown.decide`, and the addresses of all pods."""
    leaving, addresses, primary = peers.see(me)
    own = patroni_api.call('localhost', 'GET', '/patroni')
    if shutdown.has_primary_role(own):
        return (own, leaving, (None, None), *recorded_sync(me)), addresses
    return (own, leaving, (primary, status(addresses[primary]) if primary else None), None, []), addresses


def recorded_sync(me: str) -> tuple[Optional[str], list[str]]:
    """Returns the primary and the other synchronous standbys in Patroni's sync state."""
    try:
        sync = store(me).sync()
    except urllib.error.HTTPError:
        return None, []
    return sync['leader'], [name for name in sync['standbys'] if name != me]


def store(me: str) -> patroni_state.Store:
    return patroni_state.Store(kube_api.read('namespace'), peers.statefulset(me))


def status(address: str, timeout: float = 1) -> Optional[dict]:
    """Returns the status of a member, or None. The timeout is short, because writes may be paused meanwhile."""
    return patroni_api.status(address, timeout)
