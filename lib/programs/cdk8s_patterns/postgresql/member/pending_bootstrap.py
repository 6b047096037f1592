"""Recognises a bootstrap that was interrupted in its last step.

Patroni saves its dynamic configuration in the data directory before it creates its users and completes the bootstrap marker. Such a directory looks
like that of a member, but has never served, and is never promoted.

So a file beside the data directory has the time when the volume was empty, until the marker names the data.
"""
import contextlib
import os
import time
from pathlib import Path
from typing import Callable, Optional

from ...common import logger
from .control_file import system_identifier


class PendingBootstrap:
    def __init__(self, folder: str, read_marker: Callable[[], Optional[str]]) -> None:
        """The marker is a system identifier, or empty during a bootstrap."""
        self.folder, self.file, self.read_marker = folder, Path(folder + '.pending'), read_marker

    def begin(self) -> None:
        self.file.write_text(str(int(time.time())))

    def poll(self) -> None:
        with contextlib.suppress(OSError):
            system = self.file.exists() and system_identifier(self.folder)
            if system and system == self.read_marker():
                self.file.unlink()

    def was_interrupted(self) -> bool:
        """The upper half of a system identifier is the time of its initdb."""
        began = self.file.read_text(errors='replace') if self.file.exists() else ''
        system = began.isdigit() and system_identifier(self.folder)
        return bool(system and int(system) >> 32 >= int(began) and self.read_marker() == '')

    def set_aside(self) -> None:
        """Doesn't delete the directory: a new database that someone has copied to the volume looks the same."""
        target = '%s.interrupted-%d' % (self.folder, time.time())
        logger.warning('moving %s, which an interrupted bootstrap left, to %s' % (self.folder, target))
        os.rename(self.folder, target)
