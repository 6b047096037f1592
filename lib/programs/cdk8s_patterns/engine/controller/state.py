"""The types of the desired state, `want`, and of the observed state, `seen`. An engine extends `Want` and `Observed` with its own keys."""
from typing import Any, Dict, List, Optional, Tuple, TypedDict


class LoginOptions(TypedDict, total=False):
    connectionLimit: int
    searchPath: List[str]
    # of an additional user
    privileges: Any


class Login(LoginOptions):
    name: str
    secretName: str
    folder: str
    # None if it is invalid
    password: Optional[str]
    # whether its Secret is unusable
    waits: bool


class Database(Login):
    owner: str
    users: List[Login]


class GeneratedSecret(TypedDict):
    name: str
    type: str
    passwords: List[str]
    strings: Dict[str, str]
    annotations: Dict[str, str]
    # whether it may get new passwords
    renewable: bool


class System(TypedDict):
    secretName: str
    folder: str
    keys: List[str]
    # the key of each environment variable
    variables: Dict[str, str]


class WantOptions(TypedDict, total=False):
    system: System
    # the user of the connection pooler
    pooler: Login
    volumeAttributes: str
    volumeExpansion: dict
    backupStatus: dict
    # the Secrets and DNS names of a generated certificate
    certificate: dict
    # the databases that an import creates
    imported: List[str]
    cutOver: bool
    # whether the controller may scale the StatefulSet (recall.py)
    recallsMembers: bool


class Want(WantOptions):
    name: str
    members: List[str]
    hosts: List[str]
    # of all members that the cluster may ever have had
    claims: List[str]
    databases: List[Database]
    secrets: List[GeneratedSecret]
    # the problems of the clients' Secrets
    unfit: List[str]
    # changes with everything that is provisioned, passwords included
    digest: str


class Claim(TypedDict):
    created: str
    bound: bool
    # the node that the scheduler selected for its volume
    node: Optional[str]


class Pod(TypedDict):
    uid: str
    outdated: bool
    ready: bool
    # whether it is terminating
    leaving: bool
    finalizers: List[str]
    # its label, by which Services select it
    role: Optional[str]
    node: Optional[str]
    # whether it can't be scheduled, and whether it can't share a node with another member
    pending: bool
    own_node: bool
    # read only while a pod can't be scheduled
    claim: Optional[Claim]
    # for reports only: why it doesn't start, what its image lacks, its last termination message, and the message of the scheduler
    stuck: Optional[str]
    image_problem: Optional[str]
    last_exit: Optional[str]
    unschedulable: Optional[str]
    # for reports only: its annotation `cdk8s-patterns/problem`
    reported: Optional[str]


class Workload(TypedDict):
    # its metadata
    statefulset: dict
    # whether the StatefulSet controller has observed the latest generation
    settled: bool
    pods: Dict[str, Pod]
    # why missing pods can't be created
    refused: Dict[str, str]


class Observed(Workload):
    """The keys of `seen` that an engine doesn't have to provide. It also gets `declared`, the StatefulSet's replicas, unless it has that key."""

    # the state and the last rejection of each missing Secret
    gone: Dict[str, Tuple[str, Optional[str]]]
    # the digest of the declaration that was provisioned
    provisioned: Optional[str]
    # with `whenScaled: DELETE`, the UID of the claim of each removed member
    deletable_claims: Dict[str, str]
    # the members whose claims are Terminating
    deleted_claims: List[str]
    # the removed members that the controller has started again, and its message about that
    recalled: List[str]
    recall: Optional[str]
    # whether it is about to start them
    is_recall_due: bool
    # the members that were added since all members were last healthy
    added: List[str]


class Seen(Observed):
    """What the shared programs read of any engine's `seen`."""

    # None for a member that doesn't respond; all others have the key `empty`
    members: Dict[str, Any]
    leader: Optional[str]


class Marker(TypedDict):
    """The object that records a bootstrap."""

    name: str
    version: str
    # its creation time
    made: str
    finished: bool
