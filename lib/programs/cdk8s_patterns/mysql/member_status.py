"""What a server reports about itself and its group (group.py). All decisions are made from it."""
from typing import Mapping, Optional, TypedDict, Union


class Holdings(TypedDict):
    """The data of a member. A shutdown record has this much of a member that is down."""

    uuid: str
    # As MySQL reports it: ONLINE, RECOVERING, ERROR, or OFFLINE outside of a group.
    state: str
    # The name of its group, or '' if it never had one.
    name: str
    # The transactions that it has applied, and those that it has received.
    executed: str
    received: str
    # Whether a clone has begun and isn't complete.
    partial_clone: bool


class Status(Holdings):
    role: str
    # Whether it reaches a majority of its group.
    majority: bool
    # The state, the server UUID and the version of each member of its group, by name.
    group: dict[str, str]
    ids: dict[str, str]
    versions: dict[str, str]
    primary: Optional[str]
    # The view ID: `bootstrap time:counter`.
    view: str
    # The transactions that are no longer in its binary logs.
    purged: str
    # Whether the flag of a clone is still set.
    cloning: bool
    # Its group_replication_member_expel_timeout, which a sole member raises before others join.
    expel_timeout: int
    # Its super_read_only and offline_mode.
    read_only: bool
    offline: bool
    # In bytes (transaction_limit.py).
    transaction_limit: int
    cache_size: int
    bootstrap_settings: dict[str, Union[bool, str]]


# By name. None for a member that doesn't respond.
Statuses = Mapping[str, Optional[Status]]
