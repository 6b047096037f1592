"""The agents with real servers and Sentinels."""
import json
import os
import resource
import shutil
import signal
import subprocess
from unittest import mock

from backups.strict_store import StrictStore
from cdk8s_patterns.backup.path_lease import Lease
from cdk8s_patterns.valkey import resp
from cdk8s_patterns.valkey.backup import jobs, restore
from local_servers import KUBECTL, documented
from valkey.local_store import Member, StoreTest

MIB = 2**20
KEYS = 20
SMALL, LARGE = (int(0.45 * mebibytes * MIB) for mebibytes in (64, 256))


def slow_down_syncs(primary: Member, seconds_for_each_key: int) -> None:
    """The delay would also apply to a rewrite of the append-only file, and a sync can't start until that has ended."""
    primary.admin('CONFIG', 'SET', 'auto-aof-rewrite-percentage', 0, 'rdb-key-save-delay', seconds_for_each_key * 10**6)


class EmptyOrDamagedMember(StoreTest):
    def test_a_primary_that_returns_empty_wipes_no_replica_even_if_none_has_recorded_its_data(self) -> None:
        primary, *replicas = self.start_with_keys(KEYS)
        self.stop()
        shutil.rmtree(primary.volume)
        for file in (one.volume / 'member.json' for one in replicas):
            file.write_text(json.dumps({**json.loads(file.read_text()), 'position': None}))

        self.assertEqual([KEYS] * 3, [one.call('DBSIZE') for one in self.start()])

    def test_a_last_primary_with_a_damaged_file_keeps_it_and_is_replaced(self) -> None:
        primary, *replicas = self.start_with_keys(KEYS)
        self.stop()
        file = max(primary.volume.glob('valkey/appendonlydir/*.incr.aof'))
        file.write_text('damaged\r\n')
        for member in self.members:
            member.start()

        successor, _ = self.healthy(replicas)
        self.write(successor, 1)
        self.assertEqual(KEYS, successor.call('DBSIZE'))
        self.assertIn('pvc/data-' + primary.name, self.eventually(lambda: self.problems().get('DataDamaged')).message)
        self.assertEqual(b'damaged\r\n', file.read_bytes())

    def test_an_empty_replica_answers_no_read_and_a_sync_that_repeats_is_reported_with_its_setting(self) -> None:
        primary, replica, _ = self.start_with_keys(KEYS)
        slow_down_syncs(primary, 60)
        replica.kill()
        shutil.rmtree(replica.volume)
        replica.start()
        self.eventually(lambda: replica.status()['state'] == 'replica')
        self.assertRaisesRegex(resp.Error, 'MASTERDOWN', replica.call, 'GET', 0)
        self.assertEqual({}, self.problems())

        problem = self.eventually(lambda: self.write(primary, 4, MIB) or self.problems().get('FullSyncRepeated'))
        self.assertRegex(problem.message, 'of %s starts again.* client-output-buffer-limit' % replica.name)

        slow_down_syncs(primary, 0)
        primary.admin('CLIENT', 'KILL', 'TYPE', 'replica')
        self.healthy(self.members)
        self.eventually(lambda: not self.problems())


class Growth(StoreTest):
    def test_a_frozen_replica_takes_no_more_memory_than_its_buffer_and_a_killed_one_keeps_no_unfinished_file(self) -> None:
        primary, replica, _ = self.start()
        os.kill(int(replica.info('process_id')), signal.SIGSTOP)
        for _ in range(80):
            self.write(primary, 1, MIB)
        self.assertLess(int(primary.info('used_memory_peak')), 40 * MIB)

        replica.kill()
        replica.start()
        self.healthy(self.members)
        replica.admin('CONFIG', 'SET', 'rdb-key-save-delay', 600 * 10**6)
        self.eventually(lambda: replica.admin('BGREWRITEAOF'))
        left = self.eventually(lambda: list(replica.volume.glob('valkey/temp-*')))
        replica.kill()
        self.start()
        self.assertEqual([], [file for file in left if file.exists()])

    def test_a_rewrite_without_room_is_reported_with_its_volume_and_repeated(self) -> None:
        primary, replica, _ = self.start()
        self.write(primary, 4, MIB)
        self.eventually(lambda: replica.call('DBSIZE') == 4 and replica.admin('BGREWRITEAOF'))
        self.eventually(lambda: replica.info('aof_rewrite_in_progress') == '0')
        server = int(replica.info('process_id'))
        resource.prlimit(server, resource.RLIMIT_CORE, (0, 0))
        before = resource.prlimit(server, resource.RLIMIT_FSIZE)
        resource.prlimit(server, resource.RLIMIT_FSIZE, (MIB, before[1]))
        replica.admin('BGREWRITEAOF')

        problem = self.eventually(lambda: self.problems().get('VolumeNotWritable'))
        self.assertRegex(problem.message, r'can.t rewrite .* data-%s, which has \d+ MiB free' % replica.name)
        resource.prlimit(server, resource.RLIMIT_FSIZE, before)
        self.eventually(lambda: not self.problems())


class ChangedMemory(StoreTest):
    def test_no_member_takes_more_data_than_the_smallest_pod_holds(self) -> None:
        def have(maxmemory: int) -> bool:
            return all(int(one.info('maxmemory')) == maxmemory for one in self.members)
        primary, *replicas = self.start_with_keys(KEYS)
        revision = primary.status()['revision']
        for member in self.members:
            member.configure('large')
        for member in replicas:
            member.evict()
            self.start()
        self.eventually(lambda: primary.status()['revision'] != revision and have(SMALL))

        primary.evict()
        self.assertIn('switching over', (primary.folder / 'agent.log').read_text())
        successor, *_ = self.start()
        self.assertEqual(KEYS, successor.call('DBSIZE'))
        self.eventually(lambda: have(LARGE))

        self.assertEqual({}, self.problems('small'))
        self.write(successor, 56, MIB)
        self.assertTrue(self.eventually(lambda: self.problems('small').get('SettingRejected')).holds_rollout)
        self.assertEqual({}, self.problems('large'))


class Restore(StoreTest):
    def test_a_backup_needs_no_volume_no_secret_and_no_other_object_of_its_path(self) -> None:
        self.start_with_keys(KEYS)
        store = StrictStore(self)
        # the lease needs an API server, and test_backup.py has its cases
        lease = mock.patch.multiple(Lease, require=mock.Mock(), before_bootstrap=lambda _, start: start)
        lease.start()
        self.addCleanup(lease.stop)
        for name in ('access-key-id', 'secret-access-key'):
            (self.folder / name).write_text('example')
        location = {'bucket': 'backups', 'region': 'auto', 'endpoint': store.endpoint, 'path': 'orders', 'pathStyle': True,
                    'credentialsFolder': str(self.folder)}
        config = {'name': 'orders', 'hosts': [one.address for one in self.members],
                  'backup': {'location': location, 'retentionCount': 2, 'autoRecover': True}}
        with mock.patch.object(jobs, 'PORT', self.ports[0]), mock.patch.dict(os.environ, BACKUP_PASSWORD=self.system['backup-password']):
            jobs.back_up(config)
        self.stop()
        for member in self.members:
            shutil.rmtree(member.volume)
        self.generate_secrets()
        for key in [key for key in store.objects if not key.endswith('.rdb.gz')]:
            del store.objects[key]
        store.objects['orders/rdb/20200101T000000Z.rdb.gz'] = b'damaged'

        with mock.patch.multiple(restore, create=True, read_config=lambda: config, backup_status=mock.Mock(), print=mock.Mock()):
            restore.before_bootstrap(str(self.members[0].volume / 'valkey'), 'new')
        self.assertEqual([KEYS] * 3, [one.call('DBSIZE') for one in self.start()])

    def test_the_documented_command_prints_the_system_secret(self) -> None:
        member = self.members[0]
        member.start()
        self.eventually(lambda: member.status()['sentinel'])
        command = documented('how-to/passwords.md', 'Restore the system Secret')[1].replace('/run/valkey', str(member.run))
        secret = json.loads(subprocess.check_output(['sh', '-c', KUBECTL + command]))
        self.assertEqual(('orders-system', self.system), (secret['metadata']['name'], secret['stringData']))
