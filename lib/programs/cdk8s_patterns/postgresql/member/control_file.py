"""Reads pg_control."""
import sys
from pathlib import Path
from typing import Optional


def system_identifier(folder: str) -> Optional[str]:
    """Returns the system identifier of a data directory, or None if it has no control file yet. Other errors end the program, so that no
    data is deleted on a guess."""
    try:
        identifier = Path(folder, 'global', 'pg_control').read_bytes()[:8]  # the first field in every version
    except FileNotFoundError:
        return None
    return str(int.from_bytes(identifier, sys.byteorder)) if len(identifier) == 8 else None


def checkpoint(folder: str) -> int:
    """Returns the position of the last checkpoint. It follows the identifier, two versions, the state and a time."""
    return int.from_bytes(Path(folder, 'global', 'pg_control').read_bytes()[32:40], sys.byteorder)
