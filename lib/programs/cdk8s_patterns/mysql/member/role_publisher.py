"""Sets the role label of a member (roles.py). The primary also keeps the other labels and the marker current."""
import time
from typing import Optional

from ...common import logger
from ...common.watches import Watches
from ...engine.member import peers, role_label
from ...engine.scale_down import is_scaled_down
from .. import group
from ..bootstrap_marker import Marker, data_holders, needed_patch
from ..member_status import Status
from . import roles

# How often an unchanged label is checked, and the primary checks the marker and the other members' labels.
REFRESH_SECONDS, AFTER_FAILURE_SECONDS = 5, 1


class RolePublisher:
    def __init__(self, me: str, namespace: str, marker: Marker) -> None:
        self.me, self.namespace, self.cluster, self.marker = me, namespace, me.rsplit('-', 1)[0], marker
        # the role, the view ID, and for a primary the states of the members
        self.labelled: Optional[tuple[Optional[str], Optional[str], Optional[dict[str, str]]]] = None
        self.due = 0.0
        self.has_failed = False
        self.watches = Watches()

    def publish(self, mine: Optional[Status]) -> None:
        """Sets the role label: immediately after a change, otherwise when a periodic check finds a difference."""
        now = (roles.role(mine), mine['view'] if mine else None,
               mine['group'] if mine and group.is_primary(mine) else None)
        if now == self.labelled and time.monotonic() < self.due:
            return
        self.watches.begin_loop(now == self.labelled and not self.has_failed)
        self.labelled, self.has_failed = now, False
        try:
            if mine and self.watches.is_idle and self.is_published(mine):
                pass
            elif mine and now[0] == roles.PRIMARY:
                self.publish_primary(mine)
            else:
                roles.put(self.namespace, self.me, now[0])
            self.due = time.monotonic() + REFRESH_SECONDS
        except (OSError, ValueError, KeyError) as error:
            self.due, self.has_failed = time.monotonic() + AFTER_FAILURE_SECONDS, True
            logger.warning('cannot set the role label: %s' % error)

    def is_published(self, mine: Status) -> bool:
        """Whether the labels and the marker are already as this member would leave them."""
        pods = peers.watched_pods(self.me, self.watches, roles.TIMEOUT_SECONDS)
        labels = {name: pod['metadata']['labels'].get(role_label.LABEL) for name, pod in pods.items()}
        if roles.role(mine) != roles.PRIMARY:
            return labels.get(self.me) == roles.role(mine)
        if labels != {**dict.fromkeys(mine['group'], roles.REPLICA), self.me: roles.PRIMARY}:
            return False
        marker = (self.marker.watched_object(self.watches) or {}).get('data')
        return (pods[self.me]['metadata'].get('annotations', {}).get(roles.VIEW) == mine['view']
                and marker is not None and marker == self.marker.data and data_holders(marker) == set(mine['group'])
                and not needed_patch(marker, mine, group.declared()))

    def publish_primary(self, mine: Status) -> None:
        hosts = group.declared()
        found = roles.holders(self.namespace, self.cluster)
        kept_by = next((name for name, view_id in found.items()
                        if name != self.me and not self.may_take(mine, view_id, hosts.get(name))), None)
        if kept_by:
            logger.warning('%s keeps the primary label: it has a newer view, or reports that it is the primary' % kept_by)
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
        # a member may have left and written its shutdown record since `mine` was read
        if changed and is_current(mine):
            self.marker.change(changed, self.marker.version)
        for name in roles.stale_replicas(self.namespace, self.cluster, mine['group']):
            roles.put(self.namespace, name, None)

    @staticmethod
    def may_take(mine: Status, view_id: str, host: Optional[str]) -> bool:
        return roles.may_take(mine['view'], view_id,
                              lambda: host is not None and group.is_primary(group.query_status(host)))


def is_current(mine: Status) -> bool:
    now = group.query_status()
    return now is not None and now['view'] == mine['view']
