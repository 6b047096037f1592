import contextlib
import io
import json
import time
import unittest
from typing import List, Optional
from unittest import mock

from cdk8s_patterns.backup import backup_status
from cdk8s_patterns.backup.snapshots import snapshot_drill, snapshot_exporter, volume_snapshots
from cdk8s_patterns.common import kube_api


def backup(at: int, *suffixes: str, ready: bool = True) -> List[dict]:
    details = {volume_snapshots.DETAILS: json.dumps({'size': '2Gi', 'at': at, 'snapshots': len(suffixes)})}
    return [{'metadata': {'name': 'q-%d%s' % (at, suffix), 'labels': {volume_snapshots.BACKUP: 'q-%d' % at}, 'annotations': details},
             'status': {'readyToUse': ready}} for suffix in suffixes]


class Drill(unittest.TestCase):
    def drill(self, snapshots: List[dict], end: str = 'Complete', maximum_age: float = 1e12, uid: str = 'own') -> None:
        """Records the snapshots of each Job by mount path, and each deletion."""
        self.steps: list = []

        def call(method: str, path: str, body: Optional[dict] = None, *_: str, **__: object) -> dict:
            if method != 'GET':
                self.assertIn('/jobs/q-verify?', path)
            if body:
                pod = body['spec']['template']['spec']
                sources = {volume['name']: volume['ephemeral']['volumeClaimTemplate']['spec']['dataSource']['name'] for volume in pod['volumes']}
                self.steps.append({mount['mountPath']: sources[mount['name']] for mount in pod['containers'][0]['volumeMounts']})
            elif method == 'DELETE':
                self.steps.append(method)
            return {'items': snapshots, 'metadata': {'uid': 'own' if body else uid},
                    'status': {'conditions': [{'type': end, 'status': 'True'}]},
                    'spec': {'jobTemplate': {'metadata': {}, 'spec': {'template': {'spec': {'containers': [{}]}}}}}}

        with mock.patch.multiple(kube_api, call=call, read=lambda _: 'shop'), contextlib.redirect_stdout(io.StringIO()):
            snapshot_drill.drill({'name': 'q', 'maximumAgeSeconds': maximum_age})

    def test_each_member_of_the_newest_complete_backup_is_verified(self) -> None:
        self.drill(backup(1, '-a-0') + backup(2, '-a-0', '-a-1', '-b-1-0', '-b-1-1') + backup(3, '-a-0', ready=False))
        self.assertEqual(['DELETE', {'/restore/a': 'q-2-a-0', '/restore/b-1': 'q-2-b-1-0'}, 'DELETE',
                          {'/restore/a': 'q-2-a-1', '/restore/b-1': 'q-2-b-1-1'}, 'DELETE'], self.steps)

    def test_a_failed_job_fails_the_drill_and_is_kept_for_its_logs(self) -> None:
        self.assertRaisesRegex(OSError, 'q-1 failed: see kubectl logs job/q-verify', self.drill, backup(1, ''), 'Failed')
        self.assertEqual(['DELETE', {'/restore': 'q-1'}], self.steps)

    def test_the_job_of_a_concurrent_drill_does_not_count(self) -> None:
        self.assertRaisesRegex(OSError, 'another drill', self.drill, backup(1, ''), uid='other')

    def test_an_outdated_backup_fails_the_drill(self) -> None:
        self.assertRaisesRegex(OSError, 'older than', self.drill, backup(1, ''), maximum_age=3600)

    def test_a_missing_snapshot_fails_the_drill(self) -> None:
        self.assertRaisesRegex(OSError, 'no complete backup', self.drill, backup(1, '-a-0', '-a-1')[:1])


class Exporter(unittest.TestCase):
    def test_a_failed_or_killed_job_counts_as_failed(self) -> None:
        for kind, at, failed in (('first', 1, 0), ('failure', 1, 1), ('running', time.time(), 0), ('running', 1, 1)):
            with self.subTest(kind=kind, at=at), mock.patch.object(backup_status, 'read', return_value={'backup.' + kind: {'at': at}}):
                self.assertIn('\ncdk8s_patterns_backup_failed %d\n' % failed, snapshot_exporter.metrics('q', ['backup']))

    def test_the_first_success_is_kept(self) -> None:
        status: dict = {}
        with mock.patch.multiple(backup_status, read=lambda _: dict(status), write=lambda _, values: status.update(values)):
            for at in (1, 2):
                status['backup.success'] = {'at': at}
                text = snapshot_exporter.metrics('q', ['backup'])
        self.assertRegex(text, r'(?s)last_success_timestamp_seconds 2\n.*failed 0\n.*first_success_timestamp_seconds 1\n')
