"""The state of an import as 3786d1e9 has stored it in its two servers, and in annotations."""
import types
import unittest
from unittest import mock

from cdk8s_patterns.postgresql.importer import import_decision, import_session, import_source, importer
from postgresql.import_servers import PROGRAMS, Server
from stored_data.samples import SAMPLES, sample


def stored(stage):
    return sample('3786d1e9/import/%s/observed.json' % stage)


class FirstFormat(unittest.TestCase):
    def test_continues_without_a_new_copy(self):
        for stage, cut_over, expected in [
            ('ready', False, ('ready', None)), ('ready', True, ('cutting-over', 'fence')),
            ('sealed', True, ('cutting-over', 'open')), ('done', True, ('done', None)),
        ]:
            # the server's own limit of connections, which that release hasn't read
            target = {**stored(stage)['target'], 'is_closed': False}
            now = import_decision.Situation('ns/new/shop0', False, cut_over, target, stored(stage)['source'], 0)
            step = import_decision.decide(now)
            self.assertEqual(expected, (step.phase, step.action), stage)

    def test_a_restarted_importer_knows_whether_it_has_finished(self):
        for stage, has_ended in (('ready', False), ('done', True)):
            one = types.SimpleNamespace()
            statefulset = {'metadata': {'annotations': stored(stage)['annotations']}}
            with mock.patch.object(importer.kube_api, 'call', return_value=statefulset):
                importer.Importer('ns', 'new', {'shop0': one}).recall()
            self.assertEqual(has_ended, one.has_ended, stage)


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class RealSource(unittest.TestCase):
    def test_the_claim_leaves_its_table_unchanged_and_a_sealed_source_stays_read_only(self):
        server = Server(self.addCleanup, PROGRAMS)
        server.sql('postgres', "create role app login; create role admin login password :'password' in role app")
        for stage in ('ready', 'done'):
            server.sql('postgres', 'create database %s owner app' % stage)
            server.sql(stage, (SAMPLES / '3786d1e9/import' / stage / 'source.sql').read_text())
            binding = server.binding(stage, 'admin')
            session = import_session.Session(PROGRAMS, lambda binding=binding: importer.parameters_of(binding))
            source = import_source.Source(session, types.SimpleNamespace(facts={}), {'offline': False})
            # the first observation migrates it
            for _ in range(2):
                claim, expected = source.observe()['claim'], stored(stage)['source']['claim']
                self.assertEqual({**expected, 'stopped_seconds': mock.ANY}, claim)
                self.assertEqual(import_decision.is_stopped(expected), import_decision.is_stopped(claim))
        self.assertRaisesRegex(OSError, 'imported into ns/new/shop0', server.sql, 'done', 'truncate items', 'app')
