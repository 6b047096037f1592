"""What a path holds, and to which times it can be restored (backup_listing.py). It reads no whole backup."""
import math
from typing import Optional

from ...backup.store.backup_listing import timestamp
from ...backup.store.byte_streams import in_parallel
from ...backup.store.object_store import Store
from .. import gtids
from .repository import BACKUPS, DAMAGE, SEGMENTS, Repository, damage, names_in, number_of, time_of

# A day has 2,880 descriptions.
THREADS, BATCH = 32, 20
# The search for the last transaction skips at most this many damaged segments one by one.
LAST_SEGMENTS = 20
MAX_PROBLEMS = 20


def read(store: Store) -> dict:
    repository, sizes = Repository(store), {**store.sizes(BACKUPS), **store.sizes(SEGMENTS)}
    names = names_in(sizes)
    described = descriptions(repository, names)
    problems = {name: stored_problem(name, described[name], sizes) for name in names}
    backups, segments = ([name for name in names if name.startswith(folder)] for folder in (BACKUPS, SEGMENTS))
    problems.update({name: problems[name] or read_problem(repository, name) for name in backups})
    general = [store.key_problem(repository.samples), *(problems[name] for name in segments),
               *('%s.json is missing or damaged' % name for name in names if not described[name])]
    # without a description, only the content shows what a segment adds
    chain = [one for name in segments if not problems[name]
             for one in [described[name] or from_content(repository, name)] if one]
    chain = shortened(chain)
    spans = [span(repository, backup, chain) for name in backups for backup in [described[name]]
             if backup and not problems[name]]
    general += ['the archive has a hole before ' + hole for _, _, hole in spans if hole]
    return {
        'backups': [{'name': name[len(BACKUPS):], 'finished': timestamp(time_of(name)),
                     'bytes': sizes.get(name + '.gz', 0),
                     **({'problem': problems[name]} if problems[name] else {})} for name in backups],
        'windows': [{'from': timestamp(first), 'to': timestamp(last)} for first, last in joined(spans)],
        'problems': list(dict.fromkeys(filter(None, general)))[:MAX_PROBLEMS],
    }


def descriptions(repository: Repository, names: list[str]) -> dict[str, Optional[dict]]:
    client = repository.store.client
    client.fixed_keys = client.credentials()
    batches = (names[start:start + BATCH] for start in range(0, len(names), BATCH))
    found = in_parallel(lambda batch: {name: repository.describe(name) for name in batch}, batches, THREADS)
    return {name: description for batch in found for name, description in batch.items()}


def shortened(chain: list[dict]) -> list[dict]:
    """Joins the middle of each run of segments that continue each other, so that not every backup walks through thousands."""
    runs: list[list[dict]] = []
    for segment in chain:
        if not runs or segment.get('before') != runs[-1][-1]['after']:
            runs.append([])
        runs[-1].append(segment)
    for run in runs:
        middle = run[1:-LAST_SEGMENTS]
        if middle:
            run[1:-LAST_SEGMENTS] = [{**middle[-1], 'before': middle[0]['before']}]
    return [segment for run in runs for segment in run]


def stored_problem(name: str, described: Optional[dict], sizes: dict[str, int]) -> Optional[str]:
    size = sizes.get(name + '.gz')
    if size is None:
        return name + '.gz is missing'
    expected = (described or {}).get('bytes', size)
    return None if size == expected else '%s.gz has %d bytes instead of %s' % (name, size, expected)


def read_problem(repository: Repository, name: str) -> Optional[str]:
    try:
        repository.open(name).read(1)
        return None
    except DAMAGE as error:
        return damage(name, error)


def from_content(repository: Repository, name: str) -> Optional[dict]:
    found = gtids.compact(*(transaction.gtid for transaction in repository.transactions(name)))
    return {'name': name, 'after': found} if found else None


def span(repository: Repository, backup: dict, chain: list[dict]) -> tuple[int, int, Optional[str]]:
    """Returns the first and the last second to which a backup can be restored, and the segment after a hole.

    A restore to a time needs a later transaction, which shows that the archive reaches it.
    """
    reached, number, used, hole = gtids.parse(backup['gtids']), 0, [], None
    for segment in chain:
        if not gtids.includes(reached, segment['after']):
            if not (gtids.includes(reached, segment['before']) if 'before' in segment
                    else number_of(segment['name']) <= number + 1):
                hole = segment['name']
                break
            for source, intervals in gtids.parse(segment['after']).items():
                reached[source] = gtids.merged([*reached.get(source, []), *intervals])
            used.append(segment['name'])
        number = number_of(segment['name'])
    last = next(filter(None, (repository.transactions(name) for name in reversed(used))), [])
    return math.ceil(backup['finished']), (max((one.time for one in last), default=0) - 1) // 10**6, hole


def joined(spans: list[tuple[int, int, Optional[str]]]) -> list[tuple[int, int]]:
    return gtids.merged([(first, last) for first, last, _ in spans if first <= last])
