"""The decisions of the controller of backups by restic."""
import time
import unittest

from cdk8s_patterns.backup.restic import app_pods, controller, results

LOCATION = 'https://store/backups/shop/queue'
CONFIG = {
    'name': 'queue', 'groups': [['data-queue-0'], ['data-queue-1']], 'pods': 'a=b', 'hasMembers': True,
    'suspended': False, 'maximumAgeSeconds': {'backup': 1000, 'drill': 5000},
    'backup': {'location': {'endpoint': 'https://store', 'bucket': 'backups', 'path': 'shop/queue'}},
}
READY = {'volumes-0.ready': {}, 'repositories': LOCATION}


def entry(age=0, message=''):
    return {'at': int(time.time()) - age, 'message': message, 'location': LOCATION}


def pod(phase='Running', node='a', gate_since=None, template='1', **metadata):
    started = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(time.time() - (gate_since or 0)))
    gates = [] if gate_since is None else [{'name': 'await-files', 'state': {'running': {'startedAt': started}}}]
    return {'metadata': {'name': 'queue-0', 'annotations': {controller.TEMPLATE: template}, **metadata},
            'spec': {'nodeName': node} if node else {}, 'status': {'phase': phase, 'initContainerStatuses': gates}}


class Pods(unittest.TestCase):
    def test_a_pod_is_needed_for_a_waiting_app_and_for_the_first_backup_of_a_running_one(self):
        backed_up = {**READY, 'backup-0.success': entry()}
        for name, status, pods, config, expected in [
            ('a new volume', {}, [], {}, True),
            ('no backup and no app', READY, [], {}, False),
            ('no backup', READY, [pod()], {}, True),
            ('suspended', READY, [pod()], {'suspended': True}, False),
            ('no repositories yet', {'volumes-0.ready': {}}, [pod()], {}, False),
            ('another path', {**READY, 'backup-0.success': {'location': 'old'}}, [pod()], {}, True),
            ('an ordinary start', backed_up, [pod('Pending', gate_since=0)], {}, False),
            ('a waiting app', backed_up, [pod('Pending', gate_since=10)], {'suspended': True}, True),
        ]:
            with self.subTest(name):
                self.assertEqual(expected, controller.needs_pod({**CONFIG, **config}, status, 0, pods))

    def test_a_pod_makes_way_for_a_new_template_and_for_an_app_on_another_node(self):
        replica_set = {'spec': {'template': pod()}}
        for name, own, app, config, expected in [
            ('the same node', pod(), pod(), {}, False),
            ('an earlier template', pod(template='0'), pod(), {}, True),
            ('another node', pod(), pod(node='b'), {}, True),
            ('a shared folder', pod(), pod(node='b'), {'isShared': True}, False),
            ('an app without a node', pod(), pod('Pending', node=None), {}, False),
            ('a pod without a node', pod('Pending', node=None), pod(), {}, False),
        ]:
            with self.subTest(name):
                self.assertEqual(expected, controller.is_in_the_way({**CONFIG, **config}, replica_set, own, [app]))

    def test_a_terminating_pod_on_a_lost_node_and_other_members_do_not_count(self):
        pods = [pod(deletionTimestamp='now'), pod('Failed'), pod(name='queue-1'), pod()]

        self.assertEqual(pods[-1:], app_pods.of_group(CONFIG, pods, 0))


class Results(unittest.TestCase):
    def derived(self, **status):
        status = {'volumes_0_ready': {}, 'volumes_1_ready': {}, **status}
        return results.derived(CONFIG, {key.replace('_', '-', 1).replace('_', '.'): value
                                        for key, value in status.items()}, None)

    def test_the_backup_is_as_old_as_that_of_its_oldest_member(self):
        self.assertIsNone(self.derived(backup_0_success=entry())['backup.success'])
        older = entry(50)
        self.assertEqual(older, self.derived(backup_0_success=entry(), backup_1_success=older)['backup.success'])

    def test_a_failure_a_kill_and_an_overdue_backup_of_one_member_are_reported(self):
        for status, why in [
            ({'backup_1_failure': entry(message='refused')}, 'the last backup failed: refused'),
            ({'drill_1_running': entry(500, 'p')}, 'the last restore drill ended without a result'),
            ({'backup_1_success': entry(2000)}, 'no backup has succeeded since'),
        ]:
            with self.subTest(why):
                self.assertIn(why, self.derived(backup_0_success=entry(), **status)['why'])

    def test_a_volume_that_waits_has_only_the_reason_of_the_store(self):
        status = {**READY, 'backup-0.failure': entry()}

        self.assertEqual('no such bucket', results.derived(CONFIG, status, 'no such bucket')['why'])

    def test_the_metrics_show_the_failure_of_one_member(self):
        lines = results.metrics(CONFIG, {'backup-1.failure': entry()}).splitlines()

        self.assertLessEqual({'cdk8s_patterns_backup_failed 1', 'cdk8s_patterns_drill_failed 0'}, set(lines))

    def test_another_list_of_secrets_clears_the_results(self):
        status = {'scope': [LOCATION, ['a']], 'backup.success': entry(), 'repositories': LOCATION}

        found = results.derived({**CONFIG, 'secrets': ['a', 'b']}, status, None)

        self.assertEqual({'backup.success': None, 'scope': [LOCATION, ['a', 'b']]}, found)
