"""Limits the private memory of each server process, so that a statement fails with "out of memory" before the kernel kills the server.

RLIMIT_DATA doesn't count shared buffers, and the postmaster's children inherit it. It isn't set on Patroni, whose thread stacks would count.
"""
import contextlib
import os
import resource

from .pid_file import postmaster


def apply(data: str, limit: int) -> None:
    """Sets the limit, in bytes, if a server runs."""
    pid = postmaster(data)
    with contextlib.suppress(OSError, ValueError):
        # after a container restart, the file may name an unrelated process
        if pid and os.path.samefile('/proc/%d/cwd' % pid, data):
            resource.prlimit(pid, resource.RLIMIT_DATA, (limit, resource.RLIM_INFINITY))
