"""A volume and a backup path of Valkey, as 3786d1e9 has written them."""
import shutil
from pathlib import Path
from unittest import mock

from cdk8s_patterns.valkey.backup import jobs, rdb_backups
from cdk8s_patterns.valkey.member import aof, files, record, start_rule
from stored_data.samples import SAMPLES, BucketTest
from valkey.statuses import group, member

ORIGIN = '1057b023ed8b24f8e12396e34c8c0fb4'


class FirstFormat(BucketTest):
    def test_the_last_primary_resumes_with_its_volume(self):
        volume = shutil.copytree(SAMPLES / '3786d1e9/valkey/volume', Path(self.folder, 'volume'))
        manifest = files.MANIFEST.replace(files.VOLUME, '%s/' % volume)
        with mock.patch.object(files, 'MANIFEST', manifest), \
                mock.patch.object(record, 'PATH', record.PATH.replace(files.VOLUME, '%s/' % volume)):
            content = record.Record('jobs-0', 'jobs', persistent=True).content

        self.assertEqual({'epoch': 1799416387, 'primary': 'jobs-0'}, content['view'])
        self.assertEqual((ORIGIN, 3, True), (content['origin'], content['members'], content['counted']))
        self.assertEqual((25, 5560), (content['position']['beat'], content['position']['offset']))
        self.assertEqual(0, aof.trim(manifest))
        members = [member(epoch=content['view']['epoch'], position=content['position'])] * 3
        self.assertEqual((start_rule.RESUME, 'kv-0'), start_rule.decide_start(group(0, *members), 0))

    def test_the_newest_backup_is_restored(self):
        store = self.bucket_of('3786d1e9/valkey/backups')
        rdb_backups.install(store, rdb_backups.dumps_in(store).newest(), self.folder)
        self.assertIn('a note of Müller'.encode(), Path(self.folder, 'appendonlydir', rdb_backups.BASE).read_bytes())

    def test_the_path_is_listed_and_belongs_to_the_volume(self):
        store = self.bucket_of('3786d1e9/valkey/backups')
        found = jobs.inventory(store)
        self.assertEqual([], found['problems'])
        self.assertEqual([{'from': '2027-01-08T13:53:17Z', 'to': '2027-01-08T13:53:22Z'}], found['windows'])
        self.assertEqual(ORIGIN, store.owner())
