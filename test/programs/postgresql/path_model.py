"""A backup path through disasters. The real programs decide what may start; pgBackRest and the replay are modelled.

A WAL segment stands for one write. The path knows which write each file has, and the programs see only its listing.
"""
import collections
import contextlib
import copy
import dataclasses
import itertools
import random
from unittest import mock

from backups.sites import CONFIG, MemoryLease, Sites
from cdk8s_patterns.postgresql.backup import repository, repository_lease, wal_archive
from cdk8s_patterns.postgresql.backup.member import archive_permit, old_volume, restore
from postgresql.archives import DATABASES, SIZE, backup_at, lsn, segment

routes = restore.routes
recovery = routes.recovery
# A limit that durability.md names: the programs compare positions, and not the content of the WAL.
FORK = 'a volume has other writes at the same positions'


@dataclasses.dataclass
class Volume:
    stanza: str
    timeline: int = 1
    history: dict = dataclasses.field(default_factory=dict)
    # the timeline and the write of each complete segment
    wal: list = dataclasses.field(default_factory=list)
    archived: int = 0

    def promote(self, timeline):
        self.history = {**self.history, self.timeline: len(self.wal) * SIZE + 500}
        self.timeline = timeline


class Path:
    """Takes the place of `Repository`."""
    location, prop = {'path': 'own'}, 'backup'

    def __init__(self):
        self.owner, self.stanza, self.is_down = None, '', False
        self.segments, self.histories, self.backups = {}, {}, []

    def open(self, _, stanza=''):
        self.stanza = stanza
        return self

    def all_stanzas(self):
        if self.is_down:
            raise OSError('the store is down')
        return [self.owner] if self.owner else []

    def check_owner(self):
        pass

    def discover(self, stanzas):
        return self.open('backup', stanzas[0])

    def describe(self):
        return {'backup': self.backups, 'db': DATABASES}

    info = describe

    def names(self, _):
        return ['%s-%s' % (name, 'a' * 40) for name in self.segments] + ['%08X.history' % one for one in self.histories]

    def run(self, _, file):
        history = self.histories[int(file[-16:-8], 16)]
        return ''.join('%d %s\n' % (timeline, lsn(end)) for timeline, end in history.items())


class History:
    def __init__(self, seed):
        self.random, self.ids, self.counts = random.Random(seed), itertools.count(), collections.Counter()
        self.path, self.serving, self.restored, self.snapshots, self.has_lost_file = Path(), None, None, [], False
        self.sites = Sites(MemoryLease())
        self.sites.add()

    def run(self):
        steps = {self.write: 8, self.archive: 5, self.back_up: 3, self.fail_over: 2, self.snapshot: 2, self.expire: 1,
                 self.damage_backup: 1, self.lose_file: 0.5, self.lose_namespace: 3}
        with self.programs(), self.lease():
            for number, step in enumerate(self.random.choices(list(steps), list(steps.values()), k=60)):
                (step if self.serving else self.start)()
                if self.counts[FORK]:
                    break
                if number % 20 == 19 and self.serving and self.path.backups:
                    self.rehearse()
        return self.counts

    @contextlib.contextmanager
    def lease(self):
        file = {'RepositoryLease': lambda: self.sites.file}
        with self.sites.patched(), mock.patch.multiple(restore, **file), mock.patch.multiple(repository_lease, **file), \
                mock.patch.object(archive_permit, 'config', lambda: CONFIG):
            yield

    @contextlib.contextmanager
    def programs(self):
        of_volume = {'Repository': self.path.open, 'stanza_of': lambda *_: self.restored.stanza, 'system_identifier': str}
        with mock.patch.multiple(restore, initialize=self.new_cluster, restore=self.new_cluster, write=ignore, withdraw=ignore, **of_volume), \
                mock.patch.multiple(old_volume, control_data=lambda *_: {'Bytes per WAL segment': SIZE}, progress=self.progress, **of_volume), \
                mock.patch.multiple(recovery, restore_files=self.restore_files, recovered=self.recovered), \
                mock.patch.multiple(recovery, version_of=lambda _: '17'), mock.patch.object(restore.Path, 'unlink', ignore):
            yield

    def write(self):
        self.serving.wal.append((self.serving.timeline, next(self.ids)))

    def archive(self):
        """pgBackRest overwrites no file."""
        archive_permit.require(self.path)
        volume = self.serving
        for number in range(volume.archived, len(volume.wal)):
            timeline, write = volume.wal[number]
            self.path.owner = volume.stanza
            self.path.segments.setdefault(segment(timeline, number), write)
            if timeline > 1:
                self.path.histories.setdefault(timeline, {one: end for one, end in volume.history.items() if one < timeline})
        volume.archived = len(volume.wal)

    def back_up(self):
        files = copy.deepcopy(self.serving)
        self.write()
        self.archive()
        self.path.backups.append(backup_at(len(files.wal), files.timeline, label='%04d' % next(self.ids), files=files))

    def fail_over(self):
        self.serving.promote(self.serving.timeline + 1)

    def snapshot(self):
        self.snapshots.append(copy.deepcopy(self.serving))

    def expire(self):
        self.path.backups = self.path.backups[-2:]
        if self.path.backups:
            first = self.path.backups[0]['archive']['start']
            self.path.segments = {name: write for name, write in self.path.segments.items() if name >= first}

    def damage_backup(self):
        if self.path.backups:
            self.random.choice(self.path.backups)['files'] = None

    def lose_file(self):
        files = self.random.choice((self.path.segments, self.path.histories))
        if files:
            del files[self.random.choice(sorted(files))]
            self.has_lost_file = True

    def lose_namespace(self):
        self.serving = None
        self.sites.replace_all()

    def rehearse(self):
        """A second cluster starts while the first one runs: from copies of its volume and objects, then without."""
        archive_permit.require(self.path)
        original, volume, before = self.sites.current, self.serving, dict(self.path.segments)
        self.sites.add(copy_of=original)
        self.sites.elapse(360, 180)
        self.serving = dataclasses.replace(volume, wal=list(volume.wal))
        with contextlib.suppress(OSError):
            self.back_up()
        with contextlib.suppress(OSError):
            restore.create('', CONFIG)
            self.serving = self.restored
            self.back_up()
        assert self.path.segments == before, 'a copy has changed the path'
        self.counts['a copy is refused'] += 1
        self.sites.current, self.serving = original, volume

    def start(self):
        self.path.is_down = self.random.random() < 0.2
        if self.snapshots and self.random.random() < 0.4:
            self.restored = copy.deepcopy(self.random.choice(self.snapshots))
            outcome = 'an old volume waits' if old_volume.reason_to_wait('', '') else 'an old volume serves'
        else:
            outcome = self.bootstrap(self.random.random() < 0.7)
        self.counts[outcome] += 1
        if outcome.endswith('serves'):
            self.serving = self.restored
            missing = set(self.path.segments.values()) - {write for _, write in self.serving.wal}
            self.counts[FORK] += outcome == 'an old volume serves' and self.has_forked()
            assert not missing or self.counts[FORK], 'older than the path: %s without the writes %s' % (outcome, sorted(missing))

    def has_forked(self):
        return any(self.path.segments.get(segment(timeline, number), write) != write for number, (timeline, write) in enumerate(self.serving.wal))

    def bootstrap(self, recovers):
        source = {'restoreFrom': {'location': {'path': 'source'}}} if self.random.random() < 0.5 else {}
        try:
            restore.create('', {**CONFIG, 'backup': {**CONFIG['backup'], 'autoRecover': recovers}, **source})
        except OSError as error:
            is_sound = not self.has_lost_file and any(backup['files'] for backup in self.path.backups)
            assert self.path.is_down or not (recovers and is_sound), 'a sound backup is not restored: %s' % error
            return 'a bootstrap waits'
        return 'a recovery serves' if self.restored.wal else 'a new cluster serves'

    def new_cluster(self, *_):
        self.restored = Volume('pg-%d' % next(self.ids))

    def progress(self, *_):
        return self.restored.timeline, self.restored.history, len(self.restored.wal)

    def restore_files(self, _, folder, backup, *options):
        if backup['files'] is None:
            raise repository.Damaged('wrong checksum')
        self.restored = copy.deepcopy(backup['files'])

    @contextlib.contextmanager
    def recovered(self, _, programs, folder, parameters, last_archived, _prefetches):
        """PostgreSQL takes a missing segment for the end of the archive."""
        volume, target = self.restored, parameters['recovery_target_timeline']
        ends = {volume.timeline: float('inf')} if target == 'current' else {**self.path.histories[int(target)], int(target): float('inf')}
        for number in itertools.count(len(volume.wal)):
            name = segment(min(timeline for timeline, end in ends.items() if (number + 1) * SIZE <= end), number)
            if name not in self.path.segments:
                break
            volume.timeline = wal_archive.timeline_of(name)
            volume.wal.append((volume.timeline, self.path.segments[name]))
        volume.history.update({timeline: end for timeline, end in ends.items() if timeline < volume.timeline})
        volume.archived = len(volume.wal)
        recovery.check_complete(last_archived, '%d %s' % (volume.timeline, lsn(len(volume.wal) * SIZE - 1)), SIZE)
        volume.promote(next(one for one in itertools.count(max(ends) + 1) if one not in self.path.histories))
        yield ignore


def ignore(*_, **__):
    pass
