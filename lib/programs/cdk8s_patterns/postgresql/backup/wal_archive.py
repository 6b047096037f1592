"""The WAL in a path: its newest timeline, and how far each backup can be replayed.

pgBackRest reports only the first and the last segment, and PostgreSQL takes a missing segment for the end.
"""
import re
from typing import Iterable, Optional

from .repository import Repository

SEGMENT_FILE = r'(?:^|/)([0-9A-F]{24})-[0-9a-f]{40}(?:\.\w+)?$'
DEFAULT_SEGMENT_SIZE = 16 << 20
SEGMENT_SIZES = [1 << bits for bits in range(20, 31)]
# The bytes of WAL whose segments have the same first 16 digits.
LOG_SIZE = 1 << 32

# The position at which each earlier timeline ended.
History = dict[int, int]


def position(lsn: str) -> int:
    high, low = lsn.split('/')
    return int(high, 16) * LOG_SIZE + int(low, 16)


def timeline_of(segment: str) -> int:
    return int(segment[:8], 16)


def number_of(segment: str, size: int) -> int:
    return int(segment[8:16], 16) * (LOG_SIZE // size) + int(segment[16:24], 16)


def name_of(timeline: int, number: int, size: int) -> str:
    return '%08X%08X%08X' % (timeline, *divmod(number, LOG_SIZE // size))


def parse_history(text: str) -> History:
    return {int(timeline): position(lsn) for timeline, lsn in re.findall(r'(?m)^\s*(\d+)\s+(\w+/\w+)', text)}


def segment_size(backups: list[dict], segments: Iterable[str]) -> int:
    """The store doesn't record it. It follows from the positions of a backup and the names of their segments."""
    names = list(segments)
    highest = max((int(name[16:], 16) for name in names), default=0)
    sizes = [size for size in SEGMENT_SIZES if highest < LOG_SIZE // size and all(
        position(backup['lsn'][end]) // size - number_of(backup['archive'][end], size) in slack
        # a backup that stops at the end of a segment has the position of the next one
        for backup in backups for end, slack in (('start', (0,)), ('stop', (0, 1))))]
    is_open = DEFAULT_SEGMENT_SIZE in sizes and len({name[8:16] for name in names}) < 2
    return DEFAULT_SEGMENT_SIZE if is_open else max(sizes, default=DEFAULT_SEGMENT_SIZE)


class Archive:
    def __init__(self, files: dict[str, dict], backups: list[dict], size: Optional[int] = None) -> None:
        """`files`: those below the stanza's archive. A backup proves that its last segment existed."""
        matches = ((re.search(SEGMENT_FILE, file), file) for file in files)
        self.segments = {match[1]: {**files[file], 'file': file} for match, file in matches if match}
        self.size = size or segment_size(backups, self.segments)
        self.last = max([*self.segments, *(backup['archive']['stop'] for backup in backups)], default=None)
        self.timeline = timeline_of(self.last) if self.last else 1
        self.history_file = next((file for file in files if file.endswith('%08X.history' % self.timeline)), None)
        self.history: History = {}

    @classmethod
    def read(cls, repository: Repository, backups: list[dict], size: Optional[int] = None) -> 'Archive':
        folder = 'archive/' + repository.stanza
        archive = cls(repository.files(folder), backups, size)
        if archive.history_file:
            archive.history = parse_history(repository.run('repo-get', '%s/%s' % (folder, archive.history_file)))
        return archive

    def name(self, number: int, timeline: Optional[int] = None) -> str:
        """Returns the segment that a recovery reads. The one with a promotion is read from the new timeline."""
        timeline = timeline or min((earlier for earlier, end in self.history.items() if number < end // self.size),
                                   default=self.timeline)
        return name_of(timeline, number, self.size)

    def descends_from(self, backup: dict) -> bool:
        """False for a backup of a primary that had been replaced, and if the history of the timeline is missing."""
        timeline = timeline_of(backup['archive']['stop'])
        return timeline == self.timeline or position(backup['lsn']['stop']) <= self.history.get(timeline, -1)

    def replayable(self, backup: dict) -> list[str]:
        """Returns the segments from the start of a backup to the first hole. Empty if the backup itself lacks one."""
        own = None if self.descends_from(backup) else timeline_of(backup['archive']['stop'])
        first = number_of(backup['archive']['start'], self.size)
        names: list[str] = []
        while self.name(first + len(names), own) in self.segments:
            names.append(self.name(first + len(names), own))
        return names if first + len(names) > number_of(backup['archive']['stop'], self.size) else []

    def hole(self, backup: dict) -> Optional[str]:
        """Returns what is missing between a backup and the end of the archive, or None."""
        if not self.descends_from(backup):
            return 'the timeline %d doesn\'t continue it' % self.timeline if self.history else (
                'the archive lacks %08X.history' % self.timeline)
        numbers = range(number_of(backup['archive']['start'], self.size), number_of(self.last or '', self.size) + 1)
        missing = next((name for name in map(self.name, numbers) if name not in self.segments), None)
        return missing and 'the archive lacks the WAL segment ' + missing

    def target_timeline(self, backup: dict) -> str:
        """With 'latest', PostgreSQL would stop searching at the first missing history file."""
        is_later = self.descends_from(backup) and timeline_of(backup['archive']['stop']) != self.timeline
        return str(self.timeline) if is_later else 'current'

    def is_ahead_of(self, timeline: int, history: History, complete: int) -> bool:
        """Whether the archive has WAL that a data directory lacks, whose segments before `complete` are complete."""
        if self.last is None:
            return False
        last = number_of(self.last, self.size)
        if any(history.get(earlier) != end for earlier, end in self.history.items()) or timeline < self.timeline:
            return True
        if timeline == self.timeline:
            # without its history file, an earlier segment still shows that the timeline began with another promotion
            first = min((number_of(name, self.size) for name in self.segments if timeline_of(name) == timeline), default=last)
            return complete <= last or first < max(history.values(), default=0) // self.size
        promotion = history.get(self.timeline, -1) // self.size
        return promotion < last or complete < min(promotion, last + 1)
