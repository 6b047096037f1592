"""What a member remembers on its volume. Sentinel's own file has passwords, and is therefore kept in memory."""
import json
import time
from typing import Optional, TypedDict, cast

from ...common.log_once import LogOnce
from ..member_status import Position, View
from . import files

PATH = files.VOLUME + 'member.json'
# Data without a record of this member, as from the snapshot of another cluster. Any recorded data is newer.
UNKNOWN = Position(epoch=0, beat=0, history='', offset=0, detached=False)


class Content(TypedDict):
    name: str
    view: View
    # the highest epoch in which its Sentinel may have voted
    voted: int
    position: Optional[Position]
    origin: Optional[str]
    source: Optional[str]
    # when its data was last known to be current, in seconds since the epoch: for the comparison with backups
    current_at: int
    members: int
    counted: bool
    rejected: dict[str, list[str]]


class Record:
    def __init__(self, name: str, cluster: str, persistent: bool) -> None:
        self.stored = files.read_json(PATH)
        self.content = Content(name=name, view=View(epoch=0, primary=cluster + '-0'), voted=0, members=0, rejected={},
                               origin=None, source=None, current_at=0, counted=False,
                               position=UNKNOWN if persistent and files.exists(files.MANIFEST) else None)
        if isinstance(self.stored, dict) and self.stored.get('name') == name:
            self.content = cast(Content, {**self.content, **self.stored})
        if not persistent or not files.exists(files.MANIFEST):
            self.content['position'] = None
        self.log, self.write_fails = LogOnce('WARNING'), False
        # the position of data that may be only in the memory of the server, and when it was current
        self.unstored: Optional[tuple[Position, int]] = None

    def position(self, is_serving: bool) -> Optional[Position]:
        unstored = self.unstored
        return unstored[0] if unstored and is_serving else self.content['position']

    def advance(self, position: Position, is_stored: bool) -> None:
        if is_stored:
            self.store(position, int(time.time()))
        else:
            self.unstored = position, int(time.time())

    def store(self, position: Position, current_at: int) -> None:
        self.update(position=position, current_at=current_at)
        self.unstored = None

    def update(self, **changes: object) -> None:
        """A full volume doesn't stop the member. Its position then remains the stored one, which replicas copy."""
        content = cast(Content, {**self.content, **changes})
        try:
            if content != self.stored:
                files.write(PATH, json.dumps(content))
            self.stored, self.write_fails = content, False
            self.log(None)
        except OSError as error:
            self.log('can\'t write %s: %s' % (PATH, error))
            self.write_fails = True
            content['position'] = content['position'] and self.content['position']
        self.content = content
