"""The WAL in a path: its newest timeline, and how far each backup can be replayed.

pgBackRest reports only the first and the last segment, and PostgreSQL takes a missing segment for the end.
"""
import re
from typing import Iterable, Iterator, Optional

from .majors import Major
from .repository import Repository

SEGMENT_FILE = re.compile(r'([0-9A-F]{24})-[0-9a-f]{40}(?:\.\w+)?')
DEFAULT_SEGMENT_SIZE = 16 << 20
SEGMENT_SIZES = [1 << bits for bits in range(20, 31)]
# The bytes of WAL whose segments have the same first 16 digits.
LOG_SIZE = 1 << 32
# How many names `replayable` returns at most.
LAST_SEGMENTS = 100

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


class Segments:
    """A set of segments with one bit for each, because a retention can have millions."""

    def __init__(self) -> None:
        # by the first 16 digits
        self.bits: dict[str, int] = {}

    def add(self, name: str) -> None:
        index = int(name[16:], 16)
        if index < LOG_SIZE // SEGMENT_SIZES[0]:
            self.bits[name[:16]] = self.bits.get(name[:16], 0) | 1 << index

    def __contains__(self, name: str) -> bool:
        return bool(self.bits.get(name[:16], 0) >> int(name[16:], 16) & 1)

    def __iter__(self) -> Iterator[str]:
        for start, bits in self.bits.items():
            yield from ('%s%08X' % (start, index) for index in range(bits.bit_length()) if bits >> index & 1)

    def last_of_folders(self) -> list[str]:
        return ['%s%08X' % (start, bits.bit_length() - 1) for start, bits in self.bits.items()]


class Archive:
    def __init__(self, files: Iterable[str], backups: list[dict], size: Optional[int] = None) -> None:
        """`files`: those below `folder`. A backup proves that its last segment existed."""
        self.folder = ''
        self.segments = Segments()
        histories = {}
        for file in files:
            name = file.rpartition('/')[2]
            if SEGMENT_FILE.fullmatch(name):
                self.segments.add(name[:24])
            elif name.endswith('.history'):
                histories[name] = file
        ends = self.segments.last_of_folders()
        self.size = size or segment_size(backups, ends)
        self.last = max([*ends, *(backup['archive']['stop'] for backup in backups)], default=None)
        self.timeline = timeline_of(self.last) if self.last else 1
        self.history_file = histories.get('%08X.history' % self.timeline)
        # the numbers that `first_missing` has found without a hole, by its `timeline`
        self.runs: dict[Optional[int], list[range]] = {}
        self.history: History = {}

    @classmethod
    def read(cls, repository: Repository, major: Major, size: Optional[int] = None) -> 'Archive':
        folder = 'archive/%s/%s' % (repository.stanza, major.folder)
        archive = cls(repository.names(folder), major.backups, size)
        archive.folder = folder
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

    def stored(self, repository: Repository, name: str) -> dict:
        """Returns the `file` of a segment, and the `time` of its upload."""
        folder = '%s/%s' % (self.folder, name[:16])
        for file, entry in repository.files(folder).items():
            if file.startswith(name + '-'):
                return {**entry, 'file': '%s/%s' % (folder, file)}
        raise OSError('the WAL segment %s has expired meanwhile: try again' % name)

    def first_missing(self, first: int, timeline: Optional[int] = None) -> int:
        """Returns the number at which a recovery from `first` ends. Hundreds of backups can share a run of segments."""
        runs = self.runs.setdefault(timeline, [])
        number = next((run.stop for run in runs if first in run), first)
        known = {run.start: run.stop for run in runs if run}
        while self.name(number, timeline) in self.segments:
            number = known.get(number, number + 1)
        runs.append(range(first, number))
        return number

    def replayable(self, backup: dict) -> list[str]:
        """Returns the last of the segments from the start of a backup to the first hole. Empty if the backup itself lacks one."""
        own = None if self.descends_from(backup) else timeline_of(backup['archive']['stop'])
        first = number_of(backup['archive']['start'], self.size)
        end = self.first_missing(first, own)
        if end <= number_of(backup['archive']['stop'], self.size):
            return []
        return [self.name(number, own) for number in range(first, end)[-LAST_SEGMENTS:]]

    def hole(self, backup: dict) -> Optional[str]:
        """Returns what is missing between a backup and the end of the archive, or None."""
        if not self.descends_from(backup):
            return 'the timeline %d doesn\'t continue it' % self.timeline if self.history else (
                'the archive lacks %08X.history' % self.timeline)
        missing = self.first_missing(number_of(backup['archive']['start'], self.size))
        if missing > number_of(self.last or '', self.size):
            return None
        return 'the archive lacks the WAL segment ' + self.name(missing)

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
