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
            target = self.backs_up_and_expires(cluster, data)
            self.renews_the_lease()
            self.reports_a_wrong_credential(cluster)
        with self.cluster('restored', self.render(time=target), self.store.wrong) as cluster:
            self.restores_to_a_time_once_the_credential_is_right(cluster, engine(cluster))
        with self.cluster('successor', objects, self.store.right) as cluster:
            self.takes_over_a_silent_lease(cluster, engine(cluster))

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

    def renews_the_lease(self):
        [key] = [key for key in self.store.keys(self.prefix) if key.endswith('/lease.json')]
        before = self.store.read(key)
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
        return Cluster(containers.RUN / type(self).__name__ / self.engine.name / name, objects, credentials)


class Azurite(Life):
    server = 'azurite'

    def test_postgresql(self):
        self.live(engines.Postgresql)


class FakeGcs(Life):
    server = 'fake_gcs'

    def test_postgresql(self):
        self.live(engines.Postgresql)


class WebIdentity(Life):
    server = 'web_identity'

    def test_postgresql(self):
        self.live(engines.Postgresql)


class Ceph(Life):
    server = 'ceph'

    def test_postgresql(self):
        self.live(engines.Postgresql)

    def test_mysql(self):
        self.live(engines.Mysql)

    def test_rabbitmq(self):
        self.live(engines.Rabbitmq)

    def test_valkey(self):
        self.live(engines.Valkey)
