"""Backups and WAL as pgBackRest lists them, with segments of 16 MiB unless a test says otherwise."""
from cdk8s_patterns.postgresql.backup import majors, wal_archive

SIZE = 16 << 20
DATABASES = [{'id': 1, 'version': '17', 'system-id': 7}]


def segment(timeline, number, size=SIZE):
    return '%08X%08X%08X' % (timeline, *divmod(number, 2**32 // size))


def lsn(position):
    return '%X/%X' % divmod(position, 2**32)


def backup_at(number, timeline=1, size=SIZE, segments=1, **more):
    """A backup that starts in a segment. Its label is that number, and it ends after ten times as many seconds."""
    last = number + segments - 1
    return {'label': '%02d' % number, 'timestamp': {'stop': number * 10}, 'info': {'repository': {'delta': 1}}, 'database': {'id': 1},
            'archive': {'start': segment(timeline, number, size), 'stop': segment(timeline, last, size)},
            'lsn': {'start': lsn(number * size + 40), 'stop': lsn(last * size + 300)}, **more}


def major_with(*backups):
    return majors.Major('17', '7', '17-1', list(backups))


def files_of(ranges, size=SIZE):
    """'1:1-3 2:5' are the segments 1 to 3 of the timeline 1, and the segment 5 of the timeline 2."""
    files = {'archive.info': {}}
    for part in ranges.split():
        timeline, numbers = part.split(':')
        for number in range(int(numbers.split('-')[0]), int(numbers.split('-')[-1]) + 1):
            name = segment(int(timeline), number, size)
            files['17-1/%s/%s-%s.zst' % (name[:16], name, 'a' * 40)] = {'time': number * 10 + 5}
    return files


def history_of(promotions):
    """`promotions`: the segment in which each timeline ended."""
    return {timeline: number * SIZE + 500 for timeline, number in promotions.items()}


def archive_of(ranges, backups=(), promotions=None):
    archive = wal_archive.Archive(files_of(ranges), list(backups))
    archive.history = history_of(promotions or {})
    return archive
