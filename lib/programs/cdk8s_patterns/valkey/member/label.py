"""Keeps the role label on the primary, and disconnects the clients of an old primary.

A client that reconnects before the Service has moved reaches the old primary again, and would get READONLY for good.
"""
import time
from typing import Optional

from ...common import logger
from ...common.log_once import LogOnce
from ...common.watches import Watches
from ...engine.member import peers, role_label
from ..member_status import PRIMARY, REPLICA, WAITING, Status, newest_view
from . import server
from .local import WATCH_SECONDS, Local

# A promoted server is the primary up to a second before its own Sentinel learns of it.
PROMOTION_SECONDS = 5
# A new primary rejects writes until it has replicas. Clients retry a refused connection, but not that error.
REPLICA_SECONDS = 3
# Between two checks that only the primary has the label, and after a failed request.
CHECK_SECONDS, RETRY_SECONDS = 5, 1
# The new primary removes the label meanwhile, so that kube-proxy needs only one update (role_label.py).
RELEASE_SECONDS = 1
# After the release: when kube-proxy has usually applied it, and when a slow one has.
DISCONNECT_SECONDS = (1.5, 5, 15)


class Label:
    def __init__(self, local: Local) -> None:
        self.local, self.namespace, self.cluster = local, local.desired.namespace, local.desired.config['name']
        self.state = WAITING
        # the time and the epoch of its last promotion
        self.promotion: Optional[tuple[float, int]] = None
        # whether it has been the primary since the last release; None if that isn't known
        self.was_primary: Optional[bool] = None
        self.check_at = self.release_at = self.changed_at = 0.0
        self.disconnects: list[float] = []
        self.watches = Watches()
        self.log = LogOnce()

    def step(self) -> float:
        why = None
        try:
            self.reconcile()
        except OSError as error:
            why = 'can\'t update the role label: %s' % error
        self.log(why)
        self.local.report['label'] = why if self.state == PRIMARY else None
        return RETRY_SECONDS if why else WATCH_SECONDS

    def reconcile(self) -> None:
        (me, info), now = self.local.observe(), time.monotonic()
        if me['state'] not in (PRIMARY, REPLICA, WAITING):
            return
        if (self.state, me['state']) == (REPLICA, PRIMARY):
            self.promotion = now, me['view']['epoch']
        if self.state != me['state']:
            self.state, self.changed_at = me['state'], now
        if self.is_primary(me):
            self.was_primary, self.release_at, self.disconnects = True, now + RELEASE_SECONDS, []
            is_writable = server.is_writable(info, self.local.server.confirmations(me['members']))
            if now >= self.check_at and (is_writable or now - self.changed_at > REPLICA_SECONDS):
                self.take(me)
            return
        self.check_at = 0
        if self.was_primary is not False and now >= self.release_at:
            has_label = me['name'] in self.holders()
            if has_label:
                role_label.put(self.namespace, me['name'], None)
            if has_label or self.was_primary:
                self.disconnects = [time.monotonic() + seconds for seconds in DISCONNECT_SECONDS]
            self.was_primary = False
        if self.disconnects and now >= self.disconnects[0]:
            self.disconnects.pop(0)
            if me['state'] == REPLICA:
                self.local.server.disconnect(self.local.desired.config['accounts'])

    def is_primary(self, me: Status) -> bool:
        return me['state'] == PRIMARY and (me['view']['primary'] == me['name'] or self.is_just_promoted(me))

    def is_just_promoted(self, me: Status) -> bool:
        at, epoch = self.promotion or (0, -1)
        is_current = epoch == me['view']['epoch'] or me['view']['primary'] == me['name']
        return self.promotion is not None and time.monotonic() - at < PROMOTION_SECONDS and is_current

    def take(self, me: Status) -> None:
        is_new = self.check_at == 0 and self.is_just_promoted(me)
        if is_new or (not self.is_sole_holder(me) and self.is_confirmed()):
            role_label.take(self.namespace, self.cluster, me['name'], lambda: self.is_primary(self.local.status()))
            logger.info('this member has the role label of the primary')
        self.check_at = time.monotonic() + (RETRY_SECONDS if self.is_just_promoted(me) else CHECK_SECONDS)

    def is_sole_holder(self, me: Status) -> bool:
        self.watches.begin_loop(self.check_at != 0 and not self.is_just_promoted(me))
        pods = peers.watched_pods(me['name'], self.watches)
        return [name for name, pod in pods.items() if role_label.is_on(pod)] == [me['name']]

    def is_confirmed(self) -> bool:
        """A partitioned primary doesn't know that it has been replaced, and may still reach the API server."""
        group = self.local.group()
        has_quorum = group.is_majority(len(group.responding)) or group.me['members'] == 1
        return has_quorum and newest_view(group.responding)['primary'] == group.me['name']

    def holders(self) -> list[str]:
        return [pod['metadata']['name'] for pod in role_label.holders(self.namespace, self.cluster)]
