"""The types of RabbitMQ's desired state, `want`, and of its observed state, `seen`."""
from typing import Any, Dict, List, Optional, TypedDict

from ...engine.controller import state


class Link(TypedDict):
    """A federation upstream or a shovel."""

    component: str
    name: str
    value: Dict[str, Any]
    # the file with each URI, by its key in the value
    uris: Dict[str, str]


class VirtualHostOptions(TypedDict, total=False):
    defaultQueueType: str


class VirtualHost(VirtualHostOptions):
    name: str
    limits: Dict[str, int]
    links: List[Link]
    # as the management API takes them
    policies: List[dict]
    exchanges: List[dict]
    queues: List[dict]
    bindings: List[dict]


class WantOptions(TypedDict, total=False):
    usesBackups: bool


class Want(state.Want, WantOptions):
    accounts: Dict[str, dict]
    virtualHosts: List[VirtualHost]
    # each has a `kind`, and the names that this kind needs
    removed: List[dict]
    plugins: List[str]
    deniedFeatures: List[str]


class Member(TypedDict):
    empty: bool
    # false while it is drained
    serves: bool


class Node(TypedDict):
    """A member of the cluster, as the queried member knows it."""

    # its Erlang name
    node: str
    running: bool
    drained: bool


class Queue(TypedDict):
    name: str
    vhost: str
    type: str
    # None without statistics
    messages: Optional[int]
    members: List[str]


class Feature(TypedDict):
    name: str
    state: str
    stability: str


class Removal(TypedDict):
    """A removed definition that still exists."""

    what: str
    # the paths to delete
    delete: List[list]
    # the reason to keep it
    held: Optional[str]


class OtherClaim(TypedDict):
    uid: str
    # than the claim of the first member
    is_older: bool


class Links(TypedDict):
    # the component, the virtual host and the name of each link to update
    wrong: List[List[str]]
    waits: List[str]


class Cluster(TypedDict):
    """What the management API of one member reports."""

    nodes: Dict[str, Node]
    # both are None while no member responds
    queues: Optional[List[Queue]]
    orders: Optional[Dict[str, str]]
    features: List[Feature]
    # only while a feature flag is disabled
    versions: Dict[str, Optional[str]]
    removals: List[Removal]
    links: Links
    plugins_enabled: bool
    # whether any are declared
    streams: bool
    # whether a quorum queue elects none, although all members run
    lacks_leader: bool


class Settings(TypedDict):
    denied_in_use: List[str]
    missing_plugins: Dict[str, List[str]]
    # the message if `restoreFrom` has changed since it applied
    changed_source: Optional[str]


class Seen(state.Observed, Cluster, Settings):
    declared: int
    # None for a member that doesn't respond
    members: Dict[str, Optional[Member]]
    leader: None
    # the changed settings that each member has given up
    rejected: Dict[str, Optional[str]]
    # the declared members that have had a node for a while, and neither respond nor belong to the cluster
    outsiders: List[str]
    # the UID of the claim of each of these, and of each node without a pod
    claim_uids: Dict[str, str]
    # of members that aren't in the cluster (earlier_claims.py)
    other_claims: Dict[str, OtherClaim]
    # the members whose replicas the controller has just tried to delete
    shrunk: List[str]
    # the UIDs of the pods that weren't terminating in the previous loop
    just_deleted: List[str]
    # the kept claims of removed members; read only while no member responds
    kept_claims: List[str]
    # the members that may have data; None unless the first member requests to bootstrap (bootstrap_permit.py)
    bootstrap_obstacles: Optional[List[str]]
    # the members that can't be scheduled, and whose data the running members have too (placement.py)
    replicated_elsewhere: List[str]
    # the members with a replica that hasn't caught up, each with one such queue
    lagging: Dict[str, str]
    # whether a replica may be behind, which the next check decides
    may_lag: bool
    # the error of a check that blocks no step
    failed_check: Optional[str]
