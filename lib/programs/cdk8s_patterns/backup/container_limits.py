"""The limits of this container, from its cgroup of version 2 or 1. A mounted configuration may be for a larger pod."""
import contextlib
import os
from pathlib import Path
from typing import List

CGROUP = Path('/sys/fs/cgroup')
MAX_WORKERS = 8
WORKER_MEBIBYTES = 128


def numbers(*files: str) -> List[int]:
    """Returns none if a file is missing, or says that there is no limit."""
    with contextlib.suppress(OSError, ValueError):
        found = [int(word) for file in files for word in (CGROUP / file).read_text().split()]
        return found if all(0 < number < 1 << 60 for number in found) else []
    return []


def mebibytes() -> int:
    """Returns 0 without a limit, because the memory of the node belongs to other pods too."""
    limit, = numbers('memory.max') or numbers('memory/memory.limit_in_bytes') or [0]
    return limit >> 20


def workers() -> int:
    """Returns how many threads or processes a transfer may use. With two, one works while the other waits for the store."""
    cores = os.cpu_count() or 1
    quota, period = numbers('cpu.max') or numbers('cpu/cpu.cfs_quota_us', 'cpu/cpu.cfs_period_us') or [cores, 1]
    return max(2, min(cores, -(-quota // period), mebibytes() // WORKER_MEBIBYTES, MAX_WORKERS))
