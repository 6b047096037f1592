"""A backup path of RabbitMQ as 15708ba has written it: without key.json."""
from pathlib import Path

from cdk8s_patterns.rabbitmq.backup import definitions, jobs
from rabbitmq.test_restore import Broker
from stored_data.samples import BucketTest


class FirstFormat(BucketTest):
    def setUp(self):
        super().setUp()
        self.own = self.bucket_of('15708ba/rabbitmq')
        self.dumps = definitions.dumps_in(self.own)

    def test_the_newest_backup_is_imported(self):
        broker = Broker()
        definitions.import_backup(broker, self.own, self.dumps.newest())
        queues = [(one['vhost'], one['name'], one['arguments']['x-queue-type']) for one in broker.export()['queues']]
        self.assertEqual([('notes', 'a note of Müller', 'quorum')], queues)
        self.assertEqual(['events'], [user['name'] for user in broker.export()['users']])

    def test_is_listed_without_a_problem(self):
        found = jobs.inventory(self.own)
        self.assertEqual([], found['problems'])
        self.assertEqual([{'from': '2027-01-08T13:58:47Z', 'to': '2027-01-08T13:58:52Z'}], found['windows'])

    def test_is_continued_only_with_its_passphrase(self):
        passphrase = Path(self.folder, 'passphrase')
        right = passphrase.read_text()
        passphrase.write_text('another')
        self.assertRaisesRegex(OSError, 'another passphrase', self.own.claim, self.own.owner(), self.dumps.keys)
        passphrase.write_text(right)
        self.own.claim(self.own.owner(), self.dumps.keys)
