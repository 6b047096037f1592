"""The steps of an import, what it says about a source, and its report."""
import types
import unittest
from unittest import mock

from cdk8s_patterns.postgresql.importer import import_decision, import_findings, import_transfer, importer

CLAIM = {'attempt': 'a', 'name': 'shop/new/orders', 'cluster': '1', 'stopped_seconds': None, 'fence': None, 'sealed': False}
SLOT = {'active': True, 'lost': False, 'confirmed': 100, 'retained': 0}
STAGING = {'attempt': 'a', 'source': 'old', 'schema': 's', 'copied_at': None, 'comparison_seconds': 1, 'is_retry': False}
FENCED = {'stopped_seconds': 1, 'fence': 100}
SEALED = {**FENCED, 'sealed': True}
VERIFIED = {'verified': [100, 'first']}
IMPORTED = {'exists': True, 'is_imported': True, 'is_closed': False}
FAILED_TWICE = {'different': ['t'], 'is_retry': True}


def given(claim=(), slot=(), staging=(), source=(), target=(), **others):
    """By default, the copy has caught up, and the cut-over is declared. None removes a part."""
    def changed(base, changes):
        return None if changes is None else {**base, **dict(changes)}
    source = changed({'identity': 'old', 'position': 100, 'is_published': True, 'blockers': [], 'claim': changed(CLAIM, claim),
                      'slot': changed(SLOT, slot)}, source)
    target = changed({'cluster': '1', 'server': 'first', 'exists': False, 'is_imported': False, 'staging': changed(STAGING, staging)}, target)
    return import_decision.Situation(CLAIM['name'], False, True, target, source, 0)._replace(**others)


STEPS = [
    ('nothing has happened', given(None, None, None), 'copying claim'),
    ('an unfit source', given(None, None, None, source={'blockers': ['x']}), 'blocked'),
    ('claimed', given(slot=None, staging=None), 'copying copy'),
    ('after a failed copy', given(None, None, None, backs_off=True), 'blocked'),
    ('an interrupted copy', given(target={'staging': {'attempt': 'a'}}), 'copying release'),
    ('a released copy', given(None), 'copying discard'),
    ('the copy of an earlier attempt', given({'attempt': 'b'}), 'copying discard'),
    ('a source that was bootstrapped again', given(None, source={'identity': 'empty'}), 'blocked'),
    ('another import', given({'name': 'test/new/orders'}, staging=None), 'blocked'),
    ('a cluster that was created again', given(SEALED, staging=None, target={'cluster': '2'}), 'blocked'),
    ('following', given(cut_over=False), 'ready'),
    ('an unknown lag', given(lag_seconds=None), 'catching-up'),
    ('a long lag', given(lag_seconds=6), 'catching-up'),
    ('no subscriber', given(slot={'active': False}), 'waiting reconnect'),
    ('no slot', given(slot=None), 'copying release'),
    ('an invalidated slot', given(slot={'lost': True}), 'copying release'),
    ('a dropped key, also of an unfit source', given(source={'is_published': False, 'blockers': ['x']}), 'copying release'),
    ('a changed schema', given(staging={'outdated': True}), 'copying release'),
    ('an unchecked schema', given(schema_is_due=True), 'ready check_schema'),
    ('another database is behind', given(others_ready=False), 'ready'),
    ('rows that no round has compared', given(is_compared=False), 'catching-up compare'),
    ('the next round', given(comparison_is_due=True, cut_over=False), 'ready compare'),
    ('caught up', given(), 'cutting-over fence'),
    ('an interrupted fence', given({'stopped_seconds': 0}), 'cutting-over fence'),
    ('changes are missing', given(FENCED, {'confirmed': 99}), 'cutting-over'),
    ('they don\'t arrive', given({**FENCED, 'stopped_seconds': 61}, {'confirmed': 99}), 'waiting resume'),
    ('they have arrived', given(FENCED), 'cutting-over verify'),
    ('steps keep failing', given(FENCED, backs_off=True), 'waiting resume'),
    ('a large object before the fence', given(FENCED, source={'blockers': ['x']}), 'waiting resume'),
    ('withdrawn', given(FENCED, staging=VERIFIED, cut_over=False), 'waiting resume'),
    ('withdrawn while the target is down', given(FENCED, target=None, cut_over=False), 'waiting resume'),
    ('the same after the seal', given(SEALED, target=None, cut_over=False), 'waiting'),
    ('the target is down', given(FENCED, target=None), 'waiting'),
    ('the source is down', given(source=None), 'waiting'),
    ('equal', given(FENCED, staging=VERIFIED), 'cutting-over seal'),
    ('equal at an earlier fence', given(FENCED, staging={'verified': [90, 'first']}), 'cutting-over verify'),
    ('different', given(FENCED, staging={'different': ['t']}), 'copying release'),
    ('different again', given(FENCED, staging=FAILED_TWICE), 'blocked release'),
    ('this copy is kept', given(None, staging=FAILED_TWICE), 'blocked'),
    ('until the cut-over is withdrawn', given(None, staging=FAILED_TWICE, cut_over=False), 'copying discard'),
    ('sealed, and withdrawn too late', given(SEALED, None, VERIFIED, cut_over=False), 'cutting-over open'),
    ('a failover after the seal', given(SEALED, None, VERIFIED, target={'server': 'second'}), 'cutting-over verify'),
    ('that has lost rows', given(SEALED, None, FAILED_TWICE), 'blocked'),
    ('finished', given(SEALED, target=IMPORTED), 'done'),
    ('finished, and the source is removed', given(source=None, target=IMPORTED, has_ended=True), 'done'),
    ('finished, and the source is writable', given(None, target=IMPORTED, has_ended=True), 'blocked'),
    ('the same with a withdrawn cut-over', given(None, target=IMPORTED, has_ended=True, cut_over=False), 'blocked close'),
    ('a second import', given(None, target=IMPORTED), 'blocked close'),
    ('that has closed the first copy', given(None, target={**IMPORTED, 'is_closed': True}), 'blocked'),
    ('a second import without its source', given(source=None, target=IMPORTED), 'waiting'),
    ('the cluster was upgraded since', given(SEALED, target={**IMPORTED, 'cluster': '2', 'predecessors': ['1']}), 'done'),
    ('another cluster has imported the source since', given({**SEALED, 'cluster': '2'}, target=IMPORTED), 'blocked close'),
    ('finished, and dropped', given(SEALED, None, None), 'blocked'),
    ('another database has the name', given(None, None, None, target={'exists': True}), 'blocked'),
    ('it was created during the cut-over', given(FENCED, target={'exists': True}), 'blocked release'),
    ('offline', given(slot=None, staging=None, offline=True, cut_over=False), 'ready'),
    ('offline, declared', given(slot=None, staging=None, offline=True), 'cutting-over fence'),
    ('offline, fenced', given(FENCED, None, None, offline=True), 'cutting-over copy'),
    ('offline, copied', given(FENCED, None, {'copied_at': 100}, offline=True), 'cutting-over verify'),
    ('offline, copied at an earlier fence', given(FENCED, None, {'copied_at': 90}, offline=True), 'copying release'),
    ('offline after following', given(offline=True), 'copying release'),
]

TARGET = {'major': 17, 'locale': 'UTF8 C', 'extensions': ['plpgsql'], 'declares_locale': True}
FIT = {
    **TARGET, 'user': 'admin', 'wal_level': 'logical', 'wal_limit': '1GB', 'has_capacity': True, 'may_replicate': True, 'has_large_objects': False,
    **dict.fromkeys(('hidden_mappings', 'definers', 'settings', 'invalid_indexes', 'reordered'), []),
    **dict.fromkeys(('foreign_owners', 'hidden_rows', 'unfollowed', 'unlogged', 'materialized', 'replica_triggers', 'subscriptions'), []),
    'publications': [], 'roles': ['shop'], 'superuser_owner': [], 'administrative': [], 'usable_keys': [],
}
# a fact, a part of its message, and its effect without and with `offline`
FINDINGS = [
    ('major', 18, 'runs PostgreSQL 18', 'blocks', 'blocks'),
    ('extensions', ['aws_s3'], 'lacks the extensions aws_s3', 'blocks', 'blocks'),
    ('foreign_owners', ['a', 'b'], 'GRANT a, b TO admin', 'blocks', 'blocks'),
    ('hidden_mappings', ['a on b'], 'user mappings', 'blocks', 'blocks'),
    ('hidden_rows', ['t'], 'BYPASSRLS', 'blocks', 'blocks'),
    ('subscriptions', ['s'], 'disable them', 'blocks', 'blocks'),
    ('major', 12, 'older than PostgreSQL 13', 'blocks', None),
    ('wal_level', 'replica', 'wal_level is replica', 'blocks', None),
    ('wal_limit', '-1', 'abandoned slot', 'blocks', None),
    ('may_replicate', False, 'rds_replication', 'blocks', None),
    ('has_capacity', False, 'exhausted', 'blocks', None),
    ('has_large_objects', True, 'large objects', 'blocks', None),
    ('replica_triggers', ['t'], 'triggers of t', 'blocks', None),
    ('unfollowed', list('abcdefghij'), 'g, h and 2 more', 'noted', None),
    ('unlogged', ['t'], 'unlogged', 'noted', None),
    ('materialized', ['v'], 'refreshed', 'noted', None),
    ('roles', ['shop', 'manual'], 'copied: manual', 'noted', 'noted'),
    ('administrative', ['CREATEDB'], 'beyond the database', 'noted', 'noted'),
    ('superuser_owner', ['root'], 'is no superuser', 'noted', 'noted'),
    ('usable_keys', ['ALTER TABLE t'], 'follow such tables', 'noted', None),
    ('publications', ['cdc'], 'publications', 'noted', 'noted'),
    ('extensions', ['pg_cron'], 'its jobs', 'noted', 'noted'),
    ('locale', 'UTF8 en_US', 'sort differently', 'noted', 'noted'),
]


class Import(unittest.TestCase):
    def test_each_situation_has_its_step(self):
        for what, situation, expected in STEPS:
            with self.subTest(what):
                phase, _, action = import_decision.decide(situation)
                self.assertEqual(expected, ' '.join(filter(None, (phase, action))))

    def test_each_finding_is_named(self):
        for fact, value, part, *effects in FINDINGS:
            for offline, effect in enumerate(effects):
                with self.subTest(part, offline=offline):
                    facts = {**FIT, fact: value}, TARGET, offline
                    found = [*(('blocks', part in one) for one in import_findings.blockers(*facts, False)),
                             *(('noted', part in one) for one in import_findings.notes(*facts, 'shop', ['shop']))]
                    self.assertEqual([(effect, True)] if effect else [], found)

    def test_the_column_versions_of_a_newer_minor_release_are_left_out(self):
        line = 'ALTER TABLE ONLY public.t ALTER COLUMN id SET (%s);\n'
        script = ''.join(line % options for options in ('pg_attver=8', 'pg_attver=8, n_distinct=-1', 'n_distinct=-1'))
        self.assertEqual('\n' + line % 'n_distinct=-1' * 2, import_transfer.without_column_versions(script))

    def test_the_report_has_the_phase_of_the_slowest_database(self):
        def one(phase, source):
            return types.SimpleNamespace(step=import_decision.Step(phase, ''), message=phase, last_seen=source, has_ended=False)
        whole = importer.Importer('shop', 'new', {'a': one('done', None), 'b': one('waiting', {'notes': ['note'], 'slot': SLOT, 'position': 107})})
        whole.log = mock.Mock()
        with mock.patch.object(importer.kube_api, 'call', side_effect=lambda _, path, body=None, *rest: body or {'metadata': {}}) as call:
            whole.report()
            whole.report()
        self.assertEqual([{'import-status': 'a: done\nb: waiting\nb: note'}, {'import': 'waiting'}],
                         [patch.args[2]['data'] for patch in call.call_args_list[1:]])
        self.assertRegex(whole.metrics(), '(?s)import_stalled 1\n.*import_lag_bytes 7\n')

    def test_a_restart_is_told_from_a_new_import(self):
        for reports, has_ended in (({}, False), ({importer.STATUS: 'a: imported'}, True), ({importer.STATUS: 'b: imported'}, False),
                                   ({importer.STATUS: 'a: ' + import_decision.LEFT_OPEN}, True), ({importer.REMOVED: 'true'}, True)):
            one = types.SimpleNamespace()
            with mock.patch.object(importer.reports, 'read', return_value={'metadata': {'reports': reports}}):
                importer.Importer('shop', 'new', {'a': one}).recall()
            self.assertEqual(has_ended, one.has_ended, reports)
