"""Which writes have to survive. Replication is asynchronous, so the reply to a client promises nothing by itself."""
from __future__ import annotations

from typing import TYPE_CHECKING

from simulation.ledger import listed
from simulation.models.valkey.allowances import CUT_OFF

if TYPE_CHECKING:
    from simulation.models.valkey import Model
    from simulation.models.valkey.member_pod import MemberPod
    from simulation.models.valkey.server import Server

# A write for each second: those before the fence closes, and those after it opens again, if a partition ends during
# the failover.
WINDOW = 6
# If a replica that hasn't been redirected yet opens the fence again after the promotion of a successor. It stays open
# for four seconds if the primary is then cut off again, and the successor may have been a second behind.
REOPENED_WINDOW = 9
# A member of a cache that is unreachable for less than this keeps its keys.
BRIEF_SECONDS = 10
# Until a replica has learnt from another member that it lacks writes, and Sentinel has read its priority.
NOTICE_SECONDS = 15


class Promises:
    def __init__(self, model: Model) -> None:
        self.model, self.world, self.ledger = model, model.world, model.world.ledger
        # the writes that any replica has received
        self.replicated = 0
        # for each planned stop of the primary of a healthy cluster, the number of faults before it
        self.planned: dict[MemberPod, tuple[int, Server]] = {}
        self.last_planned: int | None = None
        # since when each replica that lacks writes has been able to know that
        self.informed: dict[Server, float] = {}
        self.written_at: dict[Server, float] = {}
        # the primaries whose fence has opened again although they have a successor
        self.reopened: set[Server] = set()

    def write(self, server: Server) -> None:
        """A write is promised when its primary has accepted a whole window of later ones."""
        if self.ledger.acknowledged & ~server.writes:
            missing = listed(self.ledger.acknowledged & ~server.writes)
            self.world.violate('promotion', '%s accepts writes without the acknowledged %s' % (server.name, missing))
        server.write(self.ledger.write())
        is_replaced = any(one is not server and one.upstream is None for one in self.model.servers())
        was_fenced = self.world.now - self.written_at.get(server, self.world.now) > 1
        self.written_at[server] = self.world.now
        if not is_replaced:
            self.reopened.discard(server)
        elif was_fenced:
            self.reopened.add(server)
        while len(server.accepted) > (REOPENED_WINDOW if server in self.reopened else WINDOW):
            write = server.accepted.pop(0)
            self.ledger.acknowledge(write if server.is_persistent else 0)

    def missed_by(self, server: Server) -> int:
        return self.ledger.acknowledged & self.replicated & ~server.writes

    def note_informed(self) -> None:
        self.informed = {one: self.informed.get(one, self.world.now) for one in self.model.servers() if self.is_informed(one)}

    def is_informed(self, server: Server) -> bool:
        """Whether its agent reaches the agent of a member that has writes which it lacks."""
        missed = self.missed_by(server)
        if not missed or server.is_frozen or server.owner.agent is None:
            return False
        others = (self.model.reach(server.owner, address) for address in self.model.services)
        return any(other and other.agent and other.pod.volume.data.written & missed for other in others)

    def promoted(self, server: Server) -> None:
        """With two faults, Sentinel may find only a replica that had been cut off while another one received writes."""
        self.world.count('model promotion')
        could_know = self.world.now - self.informed.get(server, self.world.now) > NOTICE_SECONDS
        if server in self.model.were_in_sync and not could_know:
            self.ledger.forgive(self.missed_by(server), CUT_OFF.name)

    def before_full_sync(self, replica: Server, source: Server) -> None:
        self.world.note('%s copies %s' % (replica.name, source.name))
        # after an undisturbed switchover every write counts, also in a cache
        promised = self.ledger.acknowledged | (replica.last_write if self.last_planned == self.world.faults.changes else 0)
        lost = promised & replica.writes & ~source.writes
        if lost:
            self.world.violate('wipe', '%s replaces the data of %s, with the %s' % (source.name, replica.name, listed(lost)))

    def bootstrapped(self, server: Server) -> None:
        self.ledger.bootstrapped(server.name)

    def started_empty(self, cache: Server) -> None:
        agent = cache.owner.agent
        if agent is None or self.world.now - cache.owner.waits_since >= BRIEF_SECONDS:
            return
        for other in self.model.servers():
            if other.name in agent.local.voters() and other.writes and other.config['replica-priority'] != '0':
                self.world.violate('bootstrap', '%s starts empty, although %s has the keys' % (cache.name, other.name))

    def before_stop(self, owner: MemberPod) -> None:
        pods, server = self.world.cluster.pods.values(), owner.server
        if server is None or server.upstream or len(pods) == 1 or self.world.faults.repairs or self.model.trouble():
            return
        if all(pod.server and not pod.server.start_at and pod.leaving == (pod is owner.pod) for pod in pods):
            self.planned[owner] = self.world.faults.changes, server
            self.last_planned = self.world.faults.changes

    def after_stop(self, owner: MemberPod) -> None:
        """Without another fault, a switchover leaves a primary that has every write."""
        changes, server = self.planned.pop(owner, (None, None))
        if server is None or changes != self.world.faults.changes:
            return
        self.world.count('model undisturbed switchover')
        successor = self.model.primary_server()
        if successor is None or successor is server or server.last_write & ~successor.writes:
            self.world.violate('switchover', '%s stops without a successor that has all its writes' % owner.name)
