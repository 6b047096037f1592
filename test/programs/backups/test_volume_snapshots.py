import io
import json
import math
import random
import unittest
from typing import List, Optional
from unittest import mock

from cdk8s_patterns.backup.snapshots import pod_exec, volume_snapshots
from cdk8s_patterns.common import kube_api

SETTINGS = {'name': 'q', 'groups': [{'data-q-0': '-0'}, {'data-q-1': '-1'}], 'hooks': {'before': ['freeze'], 'after': ['thaw']}, 'deadlineSeconds': 9}


def backup(at: int, ready: tuple = (True, True), claim: str = 'uid', **metadata: object) -> List[dict]:
    details = {volume_snapshots.DETAILS: json.dumps({'claim': claim, 'at': at, 'snapshots': 2})}
    return [{'metadata': {'name': '%d-%d' % (at, i), 'labels': {volume_snapshots.BACKUP: str(at)}, 'annotations': details, **metadata},
             'status': {'readyToUse': is_ready}} for i, is_ready in enumerate(ready)]


def pod(name: str, claim: str, owner: str = 'StatefulSet') -> dict:
    return {'metadata': {'name': name, 'ownerReferences': [{'kind': owner}]},
            'spec': {'containers': [{'name': 'main'}], 'volumes': [{}, {'persistentVolumeClaim': {'claimName': claim}}]}}


class Retention(unittest.TestCase):
    def test_only_a_complete_backup_of_the_same_claims_replaces_an_older_one(self) -> None:
        for case, snapshots, expired in (
            ('complete', backup(1) + backup(2), ['1-0', '1-1']),
            ('the newer is not ready', backup(1) + backup(2, (True, False)), []),
            ('the newer lacks a member', backup(1) + backup(2, (True,)), []),
            ('the newer is being deleted', backup(1) + backup(2, deletionTimestamp='now'), []),
            ('the claims were recreated', backup(1, claim='previous') + backup(2), []),
            ('the older was created manually', backup(1, annotations={}) + backup(2), []),
            ('the older was interrupted', backup(1, (True,)) + backup(2), ['1-0']),
            ('none is complete', backup(1, (True,)) + backup(2, (True,)), []),
        ):
            with self.subTest(case):
                self.assertEqual(expired, volume_snapshots.expired(snapshots, ['uid'], None, 1))


class Backup(unittest.TestCase):
    def setUp(self) -> None:
        self.steps: List[str] = []
        self.faults: dict = {}
        self.status = {'creationTime': 'now', 'readyToUse': True}
        self.pods = [pod('q-0', 'data-q-0'), pod('q-1', 'data-q-1'), pod('job', 'data-q-0', 'Job'), pod('other', 'other')]
        self.addCleanup(mock.patch.stopall)
        mock.patch.multiple(kube_api, call=self.call, read=lambda _: 'shop').start()
        mock.patch.object(pod_exec, 'run', lambda name, _, command, __: self.step('%s %s' % (command[0], name[-1]))).start()

    def step(self, step: str) -> None:
        if step in self.faults:
            raise self.faults[step]
        self.steps.append(step)

    def call(self, method: str, path: str, body: Optional[dict] = None, **_: object) -> dict:
        if method != 'GET':
            self.step('%s %s' % (method, (body['metadata']['name'] if body else path)[-1]))
        return {'items': self.pods, 'metadata': {'uid': 'uid'}, 'status': {'phase': 'Bound', 'capacity': {'storage': '1Gi'}, **self.status}}

    def test_one_member_is_frozen_at_a_time(self) -> None:
        volume_snapshots.Backup(SETTINGS).take()
        self.assertEqual(['freeze 0', 'POST 0', 'thaw 0', 'freeze 1', 'POST 1', 'thaw 1'], self.steps)

    def test_a_failure_thaws_the_member_and_deletes_the_snapshots_of_the_run(self) -> None:
        for step, error in (('freeze 1', OSError), ('POST 1', OSError), ('POST 1', SystemExit)):
            with self.subTest(step=step, error=error):
                self.steps, self.faults = [], {step: error}
                self.assertRaises(error, volume_snapshots.Backup(SETTINGS).take)
                self.assertEqual(['thaw 1', 'DELETE 0'], self.steps[-2:])

    def test_a_snapshot_that_is_never_taken_fails_with_the_message_of_the_driver(self) -> None:
        self.status = {'error': {'message': 'quota exceeded'}}
        with mock.patch.object(volume_snapshots, 'CUT_SECONDS', -1):
            self.assertRaisesRegex(OSError, 'quota exceeded', volume_snapshots.Backup(SETTINGS).take)
        self.assertEqual(['freeze 0', 'POST 0', 'thaw 0', 'DELETE 0'], self.steps)

    def test_a_member_without_a_pod_fails_the_backup_only_with_hooks(self) -> None:
        self.pods = []
        self.assertRaisesRegex(OSError, 'no running pod mounts data-q-0', volume_snapshots.Backup(SETTINGS).take)
        volume_snapshots.Backup({**SETTINGS, 'hooks': {}}).take()
        self.assertEqual(['POST 0', 'POST 1'], self.steps)


def frame(flags: int, payload: bytes) -> bytes:
    size = len(payload)
    length = bytes([size]) if size < 126 else b'\x7e' + size.to_bytes(2, 'big') if size < 65536 else b'\x7f' + size.to_bytes(8, 'big')
    return bytes([flags]) + length + payload


class Exec(unittest.TestCase):
    def test_messages_survive_fragments_and_pings_and_are_never_truncated(self) -> None:
        rng = random.Random(1)
        for _ in range(200):
            sent = [bytes([rng.randrange(256)]) * rng.choice((0, 1, 125, 126, 65535, 65536)) for _ in range(3)]
            cut = rng.choice((0, 1, 126))
            stream = b''.join(frame(0x02, message[:cut]) + frame(0x89, b'ping') + frame(0x80, message[cut:]) for message in sent)
            self.assertEqual(sent, list(pod_exec.messages(io.BytesIO(stream), math.inf)))
            partial = list(pod_exec.messages(io.BytesIO(stream[:rng.randrange(len(stream))]), math.inf))
            self.assertEqual(sent[:len(partial)], partial)

    def test_only_a_success_on_the_status_channel_counts(self) -> None:
        pod_exec.check_status([b'\x03', b'\x02warning', b'\x03{"status": "Success"}'])
        self.assertRaisesRegex(OSError, 'exit code 3', pod_exec.check_status, [b'\x03{"status": "Failure", "message": "exit code 3"}'])
        self.assertRaisesRegex(OSError, 'closed', pod_exec.check_status, [b'\x01{"status": "Success"}'])
