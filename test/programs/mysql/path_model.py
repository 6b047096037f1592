"""Seeded disasters of one member and its backup path. The archiver, the marker, the checks and the restore are the real ones."""
import collections
import contextlib
import copy
import random
import tempfile
import uuid
from pathlib import Path
from unittest import mock

from backups.sites import CONFIG, Sites
from cdk8s_patterns.mysql import bootstrap_marker, gtids
from cdk8s_patterns.mysql.backup import archiver, backup_restore, data_directory, own_path, recovery, repository
from cdk8s_patterns.mysql.member import bootstrap_gate
from mysql.backup_fakes import MemoryStore, log, transaction
from mysql.stored_history import OPTIONS, FakeServer
from mysql.test_healing import GROUP

FORK = 'a second restored snapshot has other transactions under the same GTIDs'
STEPS, REHEARSAL_STEPS = 30, 11


class Store(MemoryStore):
    is_down = False
    identity = None

    def list(self, prefix='', after=''):
        if self.is_down:
            raise OSError('no route')
        return super().list(prefix, after)

    def download(self, key):
        return [self.objects.get(key, b'missing')]

    def owner(self):
        return self.identity

    def take_over(self, identity):
        self.identity = identity

    def claim(self, identity, _samples):
        if self.identity not in (None, identity):
            raise OSError('the path is in use')
        self.check_lease()
        self.identity = identity

    def key_problem(self, _samples):
        return None


class History:
    """Data is a dict from each GTID to the time of its write, which distinguishes two writes with one GTID."""

    def __init__(self, seed):
        self.random, self.store, self.counts = random.Random(seed), Store(), collections.Counter()
        self.clock, self.is_damaged, self.snapshots, self.restored_snapshots = 0, False, [], 0
        # the data in each object of the store
        self.stored = {}
        self.data, self.restored = {}, {}
        self.create_marker(GROUP)
        self.sites = Sites(repository.Repository(self.store).lease_file())
        self.sites.add()

    def create_marker(self, name, annotations=None):
        self.marker = {'metadata': {'uid': str(self.clock), 'resourceVersion': '1', 'annotations': dict(annotations or {})}, 'data': {'name': name}}

    def api_server(self, method, path, body=None, *_, **__):
        if not path.endswith('-founded'):
            return self.sites.call(method, path, body)
        if method == 'PATCH':
            self.marker['metadata']['annotations'].update(body.get('metadata', {}).get('annotations', {}))
        return self.marker

    def run(self):
        with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
            self.folder = Path(folder)
            for patch in self.patches():
                stack.enter_context(patch)
            # the archiver starts with the member
            self.archive()
            weights = {self.write: 8, self.archive: 5, self.back_up: 3, self.take_snapshot: 3, self.damage: 1, self.disaster: 3}
            for step in self.random.choices(list(weights), list(weights.values()), k=STEPS):
                self.clock += 1
                if step() is False:
                    break
                if self.clock % REHEARSAL_STEPS == 0 and self.store.identity == self.marker['data']['name']:
                    self.rehearse()
        return self.counts

    def patches(self):
        def store(*_, **__):
            return self.store
        yield self.sites.patched()
        yield mock.patch.multiple(bootstrap_marker.kube_api, call=self.api_server, read=str)
        yield mock.patch.multiple(own_path, read_config=lambda: CONFIG, store_of=store)
        yield mock.patch.multiple(bootstrap_gate, CONFIG=self.folder, RETRY_SECONDS=0)
        yield mock.patch.multiple(archiver, configured=store, write_heartbeat=str, log_files=lambda: [self.folder / 'log'])
        yield mock.patch.multiple(recovery, ScratchServer=FakeServer, replay=FakeServer.replay)
        yield mock.patch.multiple(backup_restore, Store=store, RESTORING=self.folder / 'restoring')
        yield mock.patch.object(backup_restore.settings, 'options', lambda _: {'lower_case_table_names': '0', 'innodb_page_size': '16K'})
        yield mock.patch('os.fsync', str)

    def write(self):
        group = self.marker['data']['name']
        self.data['%s:%d' % (group, 1 + sum(gtid.startswith(group) for gtid in self.data))] = self.clock

    def archive(self):
        group = uuid.UUID(self.marker['data']['name'])
        logged = [transaction(int(gtid.split(':')[1])) for gtid in self.data if gtid not in self.restored]
        (self.folder / 'log').write_bytes(log(0) + b''.join(logged).replace(uuid.UUID(GROUP).bytes, group.bytes))
        archiver.Archiver(None).upload(CONFIG, {'view': '1', 'purged': gtids.compact(*self.restored)})
        for key in self.new_objects():
            before = self.store.objects[key.replace('.gz', '.json')]['before']
            self.stored[key] = {gtid: time for gtid, time in self.data.items() if not gtids.contains(before, gtid)}
            # the archiver is killed between its two uploads
            if self.random.random() < 0.2:
                self.store.delete(key.replace('.gz', '.json'))

    def back_up(self):
        if not self.data or self.store.identity != self.marker['data']['name']:
            return
        path, clone = repository.Repository(self.store), Path(tempfile.mkdtemp(dir=self.folder))
        (clone / 'executed').write_text(gtids.compact(*self.data))
        path.add('backups/19700101T0100%02dZ' % self.clock, data_directory.pack(clone), {
            'gtids': gtids.compact(*self.data), 'finished': 3600 + self.clock, 'options': OPTIONS,
            'segment': max(map(repository.number_of, path.names(repository.SEGMENTS)), default=0)})
        self.stored.update({key: dict(self.data) for key in self.new_objects()})
        path.expire(path.backups()[-2:])

    def new_objects(self):
        return [key for key in self.store.list() if key.endswith('.gz') and key not in self.stored]

    def take_snapshot(self):
        if self.data:
            self.snapshots.append(copy.deepcopy((self.data, self.restored, self.marker)))

    def damage(self):
        keys = [key for key in self.store.list() if key.endswith('.gz')]
        if keys:
            key = self.random.choice(keys)
            self.is_damaged, self.stored[key], self.store.objects[key] = True, {}, b'damaged'
            if self.random.random() < 0.3:
                self.store.delete(key)
                self.store.objects.pop(key.replace('.gz', '.json'), None)

    def rehearse(self):
        """A second cluster starts while the first one runs: from copies of its volume and objects, then without."""
        original, state = self.sites.current, copy.deepcopy((self.data, self.restored, self.marker))
        before = self.store.list('b'), self.store.identity
        self.sites.add(copy_of=original)
        self.sites.elapse(360, 180)
        self.write()
        self.archive()
        self.recover()
        assert (self.store.list('b'), self.store.identity) == before, 'a copy has changed the path'
        self.counts['a copy is refused'] += 1
        self.sites.current, (self.data, self.restored, self.marker) = original, state

    def disaster(self):
        """The namespace is lost. The user may try a snapshot, and then starts without volumes. Returns whether the member serves."""
        self.sites.replace_all()
        self.store.is_down = self.random.random() < 0.3
        serves = (self.snapshots and self.random.random() < 0.7 and self.start_snapshot()) or (self.store.is_down and self.recover())
        self.store.is_down = False
        if not serves and not self.recover():
            assert self.is_damaged or not self.store.list('backups/'), 'a sound backup is not restored'
            self.counts['waits'] += 1
            return False
        held = {write for key in self.store.list() for write in self.stored.get(key, {}).items()}
        assert {gtid for gtid, _ in held} <= set(self.data), 'it serves a state that is older than the path'
        if not held <= set(self.data.items()):
            assert self.restored_snapshots > 1, 'it serves another history than the path'
            self.counts[FORK] += 1
            return False
        self.archive()
        return True

    def start_snapshot(self):
        self.data, self.restored, original = copy.deepcopy(self.random.choice(self.snapshots))
        marker = bootstrap_marker.Marker('shop', 'shop')
        # a tool such as Velero restores the marker too
        has_marker = self.random.random() < 0.5
        self.create_marker(original['data']['name'], has_marker and original['metadata']['annotations'])
        if has_marker:
            marker.read()
        starts = bootstrap_gate.BootstrapGate(marker).may_restart(gtids.compact(*self.data))
        self.counts['a snapshot starts' if starts else 'a snapshot waits'] += 1
        self.restored_snapshots += starts
        return starts

    def recover(self):
        self.create_marker(str(uuid.UUID(int=self.clock)))
        try:
            summary = backup_restore.attempt(CONFIG)
        except OSError:
            return False
        executed = (self.folder / 'restoring' / 'executed').read_text() if summary else ''
        self.store.take_over(self.marker['data']['name'])
        self.restored = {gtid: time for data in self.stored.values() for gtid, time in data.items() if gtids.contains(executed, gtid)}
        self.data = dict(self.restored)
        self.counts['recovers' if summary else 'starts empty'] += 1
        return True
