"""Makes a transaction that is too large fail early, and with an error that names its size.

Group Replication checks its size limit only at the commit, and the client gets "Error on observer while running replication hook". The same limit
as max_binlog_cache_size stops the statement that exceeds it. That variable also limits the applier, which has to accept whatever any primary has
committed, so only the primary has it.
"""
from typing import Optional

from .. import group
from ..member_status import Status

BLOCK = 4096
# The default of max_binlog_cache_size. The server rounds values down to whole blocks.
UNLIMITED = (1 << 64) - BLOCK


def needed_cache_size(status: Status) -> Optional[int]:
    """Returns the new value of max_binlog_cache_size, or None. A value that the user has set is kept."""
    limit = status['transaction_limit'] // BLOCK * BLOCK
    if group.is_writable(status):
        return limit if limit and status['cache_size'] == UNLIMITED else None
    return UNLIMITED if status['cache_size'] == limit else None
