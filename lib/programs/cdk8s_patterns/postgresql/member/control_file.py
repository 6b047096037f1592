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
