"""Repairs the end of the append-only file.

After a power cut, a file system can leave zeros in place of the last writes, and the server then refuses to start.
Each command ends with a line break, so these zeros are part of no complete command. The server itself drops the
incomplete command before them (`aof-load-truncated`).
"""
import os

from .. import resp
from . import files

BLOCK_BYTES = 2**16


def trim(manifest: str) -> int:
    """Removes zeros from the end of the last incremental file, and returns their number."""
    entries = [resp.pairs(line.split()) for line in (files.read(manifest) or '').splitlines()]
    names = [entry.get('file', '') for entry in entries if entry.get('type') == 'i']
    path = os.path.join(os.path.dirname(manifest), names[-1]) if names else ''
    if not os.path.isfile(path):
        return 0
    with open(path, 'r+b') as file:
        size = end = file.seek(0, os.SEEK_END)
        while end > 0:
            start = file.seek(max(end - BLOCK_BYTES, 0))
            end = start + len(file.read(end - start).rstrip(b'\0'))
            if end > start:
                break
        if end < size:
            file.truncate(end)
    return size - end
