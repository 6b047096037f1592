"""The life of a backup path, for each store and each engine that offers it."""
import contextlib
import importlib
import json
import re
import time
import unittest

import containers
import engines
from cluster import Cluster, render
from containers import eventually

KEYS_ADVICE = '(check|correct) the (keys|role)'
TWO_CHECKS_SECONDS = 11
# What a copy does.
REQUEST = '%s; file.write({"beat": file.read()["beat"]}, "lease-request.json")'
IN_ARCHIVE = 'from cdk8s_patterns.postgresql.backup import repository_lease as r; file = r.RepositoryLease()'
IN_PATH = ('from cdk8s_patterns.backup.store import object_store, stored_lease;'
           'file = stored_lease.StoredLease(object_store.configured("backup"), "", list)')


class Life(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        containers.prepare()
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.store = importlib.import_module('servers.' + cls.server).Server(stack)  # the clients load slowly

    def live(self, engine):
        self.engine, self.prefix = engine, engine.name + '/'
        objects = self.render()
        with self.cluster('original', objects, self.store.right) as cluster:
            data = engine(cluster)
            eventually(lambda: data.fill() is None)
            self.checksum = data.checksum()
            self.survives_its_bucket(cluster, data)
            target = self.backs_up_and_expires(cluster, data)
            self.renews_the_lease_on_request(cluster)
            self.reports_a_wrong_credential(cluster)
        with self.cluster('restored', self.render(time=target), self.store.wrong) as cluster:
            self.restores_to_a_time_once_the_credential_is_right(cluster, engine(cluster))
        with self.cluster('successor', objects, self.store.right) as cluster:
            self.takes_over_a_silent_lease(cluster, engine(cluster))

    def survives_its_bucket(self, cluster, data):
        """Further steps for one store, which leave the path without a backup."""

    def backs_up_and_expires(self, cluster, data):
        """Returns a time between the two retained backups."""
        cluster.back_up()
        [first] = self.backups()
        data.write('backed-up')
        time.sleep(1)
        cluster.back_up()
        [second] = self.backups() - {first}
        data.write('logged')
        time.sleep(2)
        target = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())
        time.sleep(1)
        data.write('late')
        cluster.back_up()
        [third] = self.backups() - {first, second}
        self.assertEqual({second, third}, self.backups())
        self.assertRegex(cluster.back_up('list'), '(?s)%s.*%s' % (second, third))
        return target

    def renews_the_lease_on_request(self, cluster):
        [key] = [key for key in self.store.keys(self.prefix) if key.endswith('/lease.json')]
        before = self.store.read(key)
        time.sleep(TWO_CHECKS_SECONDS)
        self.assertEqual(before, self.store.read(key))
        cluster.run_in_job(REQUEST % (IN_ARCHIVE if self.engine is engines.Postgresql else IN_PATH))
        eventually(lambda: self.store.read(key) != before)

    def reports_a_wrong_credential(self, cluster):
        before = self.backups()
        cluster.use(self.store.wrong)
        with self.assertRaises(OSError) as failure:
            cluster.back_up()
        message = json.loads(cluster.status()['data']['backup.failure'])['message']
        print('\n    ' + message, flush=True)
        self.assertRegex(message, KEYS_ADVICE)
        self.assert_no_secret(str(failure.exception) + cluster.logs())
        self.assertEqual(before, self.backups())

    def restores_to_a_time_once_the_credential_is_right(self, cluster, data):
        eventually(lambda: re.search(KEYS_ADVICE, cluster.logs()))
        self.assertRaises(OSError, data.words)
        cluster.use(self.store.right)
        self.assert_restored(cluster, data, {'backed-up', 'logged'} if data.has_log else {'backed-up'})
        self.assert_no_secret(cluster.logs())

    def takes_over_a_silent_lease(self, cluster, data):
        before = self.backups()
        self.assert_restored(cluster, data, {'backed-up', 'logged', 'late'})
        self.assertIn('took the lease of the backup path', cluster.logs())
        eventually(lambda: data.write('continued') is None)
        cluster.back_up()
        [new] = self.backups() - before
        self.assertEqual({max(before), new}, self.backups())

    def assert_restored(self, cluster, data, words):
        eventually(lambda: 'INFO restored ' in cluster.logs())
        self.assertEqual(words, eventually(data.words))
        self.assertEqual(self.checksum, data.checksum())

    def assert_no_secret(self, text):
        for credentials in (self.store.right, self.store.wrong):
            self.assertNotIn(max(credentials.values(), key=len), text)
        self.assertNotIn('PRIVATE KEY', text)

    def backups(self):
        return set(re.findall(self.engine.backups, '\n'.join(self.store.keys(self.prefix))))

    def render(self, **more):
        store = self.store
        return render(engine=self.engine.name, path=self.engine.name, **more,
                      store={'type': store.type, 'props': store.props, 'keys': list(store.right), 'role': store.role})

    def cluster(self, name, objects, credentials):
        folder = containers.RUN / type(self).__name__ / self.engine.name / name
        self.store.cluster = Cluster(folder, objects, credentials, getattr(self.store, 'identity', {}))
        return self.store.cluster


class AllEngines:
    def test_postgresql(self):
        self.live(engines.Postgresql)

    def test_mysql(self):
        self.live(engines.Mysql)

    def test_rabbitmq(self):
        self.live(engines.Rabbitmq)

    def test_valkey(self):
        self.live(engines.Valkey)


class Azurite(Life):
    server = 'azurite'

    def test_postgresql(self):
        self.live(engines.Postgresql)


class FakeGcs(Life):
    server = 'fake_gcs'

    def test_postgresql(self):
        self.live(engines.Postgresql)


class WebIdentity(AllEngines, Life):
    server = 'web_identity'


class WorkloadIdentity(AllEngines, Life):
    server = 'workload_identity'
    test_postgresql = None  # pgBackRest has no option for the address of the metadata server


class Ceph(AllEngines, Life):
    server = 'ceph'


class Minio(AllEngines, Life):
    server = 'minio'

    def survives_its_bucket(self, cluster, data):
        self.names_the_action_that_expiry_needs(cluster)
        cluster.back_up()
        self.notices(cluster, lambda: self.store.delete(self.store.keys(self.prefix)))
        if self.engine is engines.Postgresql:
            # MinIO lists the folders of noncurrent versions, so the path isn't empty for pgBackRest
            self.assertRaisesRegex(OSError, 'versions of the bucket, or set another backup.path', cluster.back_up)
            self.store.purge(self.prefix)
        cluster.back_up()
        # the oldest objects
        old = [key for key in self.store.keys(self.prefix) if re.search(data.backups + r'|/(owner|key)\.json', key)]
        self.notices(cluster, lambda: self.store.expire(old))
        if self.engine is engines.Mysql:
            eventually(lambda: self.prefix + 'owner.json' in self.store.keys(self.prefix))
        self.assertNotIn('another cluster', cluster.logs())

    def names_the_action_that_expiry_needs(self, cluster):
        with self.store.denying('s3:DeleteObject'), self.assertRaisesRegex(OSError, 's3:DeleteObject'):
            for _ in range(3):
                time.sleep(1)
                cluster.back_up()

    def notices(self, cluster, lose):
        self.assertIn('backup.success', cluster.status()['data'])
        lose()
        eventually(lambda: 'backup.success' not in cluster.status()['data'])
        self.assertIn('has lost all its backups', cluster.status()['data']['backup.failure'])
        try:
            listing = cluster.back_up('list')
        except OSError as error:
            listing = str(error)
        listed = json.loads(re.search(r'\{"path".*', listing)[0])
        self.assertEqual([], listed['windows'] + [one for one in listed['backups'] if 'problem' not in one])
