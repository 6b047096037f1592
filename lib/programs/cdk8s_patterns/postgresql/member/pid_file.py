"""Reads postmaster.pid."""
from pathlib import Path
from typing import Optional


def postmaster(data: str) -> Optional[int]:
    """Returns the recorded process, negated in single-user mode. A clean shutdown removes the file."""
    try:
        return int(Path(data, 'postmaster.pid').read_bytes().split()[0])
    except (OSError, ValueError, IndexError):
        return None
