"""A Raft group: Khepri, a quorum queue or a stream. An entry is committed on a majority at once or not at all, and
holds the whole state.
"""
from __future__ import annotations

from typing import Any, Callable, NamedTuple


class Entry(NamedTuple):
    term: int
    number: int
    members: frozenset[str]
    # A new replica of a quorum queue votes only after it has caught up.
    voters: frozenset[str]
    state: Any


EMPTY = Entry(0, 0, frozenset(), frozenset(), 0)


class Replica:
    """The log of one group on one volume. An empty one, with the number 0, has everything at `copied_at`, once a leader
    has started to send it.
    """

    def __init__(self, entry: Entry = EMPTY, votes: bool = True) -> None:
        self.entry = entry
        # until it has an entry
        self.votes = votes
        self.copied_at: float | None = None

    def is_voter(self, name: str) -> bool:
        return name in self.entry.voters if self.entry.members else self.votes

    def grants_vote(self, name: str, candidate: Entry) -> bool:
        return self.is_voter(name) and self.entry[:2] <= candidate[:2]


class Group:
    """`nodes` knows which servers run, reach each other and lag (broker.py). `elected` is called with each new leader
    and its state.
    """

    def __init__(self, nodes: Any, copy_seconds: tuple[float, ...],
                 elected: Callable[[str, Any], None] | None = None) -> None:
        self.nodes, self.copy_seconds, self.elected = nodes, copy_seconds, elected
        self.term = 0
        self.leader: str | None = None
        self.replicas: dict[str, Replica] = {}
        # the members whose replica of this group receives nothing
        self.stalled: set[str] = set()

    def start(self, names: list[str], state: Any) -> None:
        members = frozenset(names)
        for name in names:
            if name in self.nodes.servers:
                self.nodes.servers[name].data.replicas[self] = Replica(Entry(0, 1, members, members, state))

    def current(self) -> Entry | None:
        """The last entry of the leader, which is elected if necessary. None without a majority."""
        self.replicas = {name: server.data.replicas[self] for name, server in self.nodes.servers.items()
                         if self in server.data.replicas}
        if self.leader not in self.replicas or not self.wins(self.leader, in_office=True):
            candidates = [name for name in self.replicas if self.wins(name)]
            self.leader = self.nodes.random.choice(candidates) if candidates else None
            if self.leader is None:
                return None
            self.term += 1
            if self.elected:
                self.elected(self.leader, self.replicas[self.leader].entry.state)
        return self.replicas[self.leader].entry

    def wins(self, name: str, in_office: bool = False) -> bool:
        """As in Ra, a voter that has lost its log votes for anyone, and a member that hasn't been promoted for no one.
        """
        own, peers = self.replicas[name].entry, self.nodes.peers[name]
        votes = [other for other, replica in self.replicas.items()
                 if other in own.voters and other in peers and (in_office or replica.grants_vote(other, own))]
        return name in own.voters and 2 * len(votes) > len(own.voters)

    def receivers(self, entry: Entry) -> list[str]:
        """The members to which the leader can append now."""
        peers, found = self.nodes.peers[self.leader], []
        for name, replica in self.replicas.items():
            if name != self.leader and (name not in entry.members or name not in peers or self.nodes.lags(name) or name in self.stalled):
                continue
            if not replica.entry.number and replica.copied_at is None:
                replica.copied_at = self.nodes.world.now + self.nodes.random.choice(self.copy_seconds)
            if name == self.leader or replica.entry.number or (replica.copied_at or 0) <= self.nodes.world.now:
                found.append(name)
        return found

    def commit(self, via: str, change: Callable[[Entry], Entry], forced: bool = False) -> bool:
        """Appends an entry through a node. `forced` is for the stream coordinator, which changes members whatever the
        replicas have.
        """
        current = self.current()
        if current is None or self.leader not in self.nodes.peers.get(via, ()):
            return False
        entry = change(current)._replace(term=self.term, number=current.number + 1)
        receivers = self.receivers(entry)
        if forced:
            self.reconfigure(entry, receivers)
        elif 2 * len(entry.voters.intersection(receivers)) <= len(entry.voters):
            return False
        for name in receivers:
            self.replicas[name].entry = entry
        return True

    def reconfigure(self, entry: Entry, receivers: list[str]) -> None:
        """The members of a stream aren't in its log, so they also hold for replicas that lag."""
        for name, replica in self.replicas.items():
            if name not in receivers and replica.entry.members:
                replica.entry = replica.entry._replace(members=entry.members, voters=entry.voters)

    def replicate(self) -> Entry | None:
        """Lets followers catch up, and promotes those that have."""
        entry = self.current()
        if entry is None:
            return None
        receivers = self.receivers(entry)
        for name in receivers:
            self.replicas[name].entry = entry
        if entry.voters != entry.members and self.leader:
            promoted = entry.members.intersection(receivers)
            self.commit(self.leader, lambda last: last._replace(voters=last.voters | promoted))
        return entry

    def add(self, via: str, name: str, votes: bool, forced: bool = False) -> bool:
        replicas = self.nodes.servers[name].data.replicas
        replicas[self] = Replica(votes=votes)
        added = self.commit(via, lambda last: last._replace(
            members=last.members | {name}, voters=last.voters | {name} if votes else last.voters), forced)
        if not added:
            del replicas[self]
        return added

    def remove(self, via: str, name: str, forced: bool = False) -> bool:
        """Deletes the log of the member too, if it runs. The last member can't be removed."""
        entry = self.current()
        if entry is None or entry.members == {name}:
            return False
        without = entry._replace(members=entry.members - {name}, voters=entry.voters - {name})
        if not self.commit(via, lambda _: without, forced):
            return False
        if name in self.nodes.peers[via]:
            self.nodes.servers[name].data.replicas.pop(self, None)
        return True
