import collections
import contextlib
import json
import random
import unittest
from unittest import mock

from backups.sites import MemoryLease, Sites
from cdk8s_patterns.backup import path_history, path_lease
from cdk8s_patterns.engine import hooks

LONG = 600


def refusal(site, **options):
    """Returns why a cluster with data doesn't write."""
    try:
        site.lease().require(**options)
    except OSError as error:
        return str(error)
    return ''


def wait_of(site):
    """Returns why a cluster without data doesn't recover."""
    return site.lease().before_bootstrap(path_history.Start(path_history.RECOVER)).why


def run_command(site, message):
    site.status['metadata']['annotations'].update([message.split()[-1].split('=')])


class LeaseTest(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.file = MemoryLease()
        self.sites = stack.enter_context(Sites(self.file).patched())
        self.owner = self.sites.add()

    def observing(self, seconds=LONG, **options):
        site = self.sites.add(**options)
        self.sites.elapse(seconds)
        return site


class PathWithLease(LeaseTest):
    def setUp(self):
        super().setUp()
        self.owner.lease().require()
        self.sites.elapse(30)

    def test_refuses_each_kind_of_copy_also_after_the_owner_has_ended(self):
        copies = [self.observing(**kind) for kind in ({}, {'copy_of': self.owner}, {'namespace': 'staging'})]
        for _ in range(2):
            for site in copies:
                self.assertRegex(refusal(site), 'in use by another cluster in the namespace shop.*backup.path$')
                self.assertIn('kubectl --namespace %s annotate' % site.namespace, wait_of(site))
                site.restart()
            self.sites.running = copies
            self.sites.elapse(LONG)
        self.assertEqual('', refusal(self.owner))

    def test_is_taken_after_150_silent_seconds_with_or_without_volumes(self):
        for attempt in (wait_of, refusal):
            self.sites.running.clear()
            site = self.observing(150, copy_of=self.owner)
            self.assertTrue(attempt(site).endswith(hooks.ENDS_BY_ITSELF))
            self.sites.elapse(30)
            self.assertEqual('', attempt(site))

    def test_needs_the_command_in_another_namespace_only_with_the_same_manifests(self):
        self.sites.running.clear()
        site = self.observing(namespace='staging')
        self.assertIn('with the same manifests', wait_of(site))
        self.sites.config = {**self.sites.config, 'hosts': ['shop-0.staging.svc']}
        self.assertEqual('', wait_of(site))

    def test_stays_with_a_hibernating_owner_until_the_command(self):
        keeper = self.owner.keepers[0].start()
        self.owner.replicas = 0
        keeper.stop()
        site = self.sites.replace_all()
        self.assertIn('hibernating', wait_of(site))
        run_command(site, refusal(site))
        self.assertEqual('', refusal(site))

    def test_is_free_after_the_loss_of_an_owner_that_has_woken(self):
        for self.owner.replicas in (0, 1):
            self.sites.elapse(30)
        self.assertEqual('', wait_of(self.sites.replace_all()))

    def test_takes_an_outage_of_the_store_for_no_silence(self):
        site = self.observing(30)
        self.owner.is_cut_off = site.is_cut_off = True
        self.sites.elapse(LONG)
        site.is_cut_off = False
        self.sites.elapse(60)
        self.assertIn('is observed', wait_of(site))

    def test_stops_an_owner_that_returns_after_a_recovery_for_good(self):
        known = self.owner.lease()
        known.require()
        self.assertEqual('', wait_of(self.sites.replace_all()))
        self.sites.running = [self.owner]
        self.sites.elapse(LONG)
        self.assertIn('was taken over', refusal(self.owner))
        self.assertRaises(path_lease.NotHeld, known.require)

    def test_accepts_a_command_once_and_never_for_a_log_that_has_forked(self):
        site = self.observing()
        run_command(site, wait_of(site))
        self.assertNotEqual('', refusal(site))
        self.assertNotEqual('', wait_of(self.observing(copy_of=site)))
        self.assertEqual('', wait_of(site))
        run_command(self.owner, refusal(self.owner, may_force=True))
        self.assertEqual('', refusal(self.owner, may_force=True))
        self.assertNotEqual('', wait_of(site))

    def test_is_renewed_without_the_api_server_but_not_after_an_uninstall(self):
        self.owner.api_error = 503
        self.assertIn('is in use', wait_of(self.observing()))
        self.owner.api_error = 401
        self.assertEqual('', wait_of(self.observing()))

    def test_follows_a_replaced_config_map_and_replaces_a_damaged_lease(self):
        self.owner.status['metadata'].update(uid='new', annotations={})
        for content in (self.file.content, None, [], {'holder': 1}):
            self.file.content = content
            self.sites.elapse(30)
            self.assertEqual('new', self.file.content['holder'])

    def test_stays_with_its_holder_if_the_file_is_lost_beside_a_copy_and_an_earlier_holder(self):
        self.owner.status['data']['backup.success'] = json.dumps({'at': 3601, 'location': self.owner.lease().location})
        holder = self.sites.replace_all()
        self.assertEqual('', wait_of(holder))
        others = [self.owner, self.observing(copy_of=holder)]
        self.sites.running = [*others, holder]
        self.sites.elapse(30)
        for self.file.content in (None, {'holder': 1}):
            self.assertTrue(all(attempt(site) for site in others for attempt in (refusal, wait_of)))
            self.sites.elapse(LONG)
            self.assertEqual('', refusal(holder))

    def test_is_free_if_nobody_replaces_a_lost_file(self):
        for attempt in (wait_of, refusal):
            site = self.observing()
            self.sites.running, self.file.content = [site], None
            self.sites.elapse(150)
            self.assertIn('is observed', attempt(site))
            self.sites.elapse(60)
            self.assertEqual('', attempt(site))

    def test_is_renewed_without_the_config_map_whose_absence_a_new_pod_reports(self):
        self.owner.api_error = 404
        self.assertIn('is in use', wait_of(self.observing()))
        self.assertIn('apply the manifests again', refusal(self.owner))

    def test_gets_four_writes_a_day_from_members_that_restart_and_two_for_a_copy(self):
        self.file.writes = 0
        for _ in range(24):
            self.owner.restart(members=3)
            self.sites.elapse(3600, 60)
        self.assertEqual(4, self.file.writes)
        self.observing(3600)
        self.assertEqual(6, self.file.writes)

    def test_is_not_silent_for_a_copy_whose_request_is_refused_or_lost(self):
        with mock.patch.object(self.file, 'write', side_effect=OSError('AccessDenied')):
            site = self.observing()
            self.assertIn('AccessDenied', wait_of(site))
        for _ in range(20):
            self.file.request = None
            self.sites.elapse(30)
            self.assertIn('is observed', wait_of(site))
        self.sites.elapse(30)
        self.assertRegex(wait_of(site), 'is in use.*another backup.path, and restoreFrom')

    def test_of_version_0_3_keeps_its_meaning_and_is_converted_so_that_its_copies_wait(self):
        old = {key: self.file.content[key] for key in ('holder', 'term', 'beat', 'namespace', 'host')}
        for hibernates, why in ((True, 'hibernating'), (False, '^$')):
            self.file.content = {**old, 'hibernates': hibernates}
            self.assertRegex(wait_of(self.sites.replace_all()), why)
        self.sites.running, self.file.content = [self.owner], {**old, 'hibernates': False}
        self.sites.elapse(30)
        self.assertEqual({**old, 'beat': mock.ANY, 'at': mock.ANY, 'hibernates': True, 'asleep': False},
                         self.file.content)

    def test_has_a_failure_in_the_status_while_renewals_are_refused(self):
        with mock.patch.object(self.file, 'write', side_effect=OSError('MaxVersionsExceeded')):
            self.sites.elapse(86400, 3600)
        self.assertIn('MaxVersionsExceeded', self.owner.status['data']['lease.failure'])
        self.sites.elapse(30)
        self.assertEqual({}, self.owner.status['data'])

    def test_loses_its_success_with_its_backups_but_not_in_an_outage(self):
        for loses_lease, seconds in ((True, 60), (False, 3600)):
            success = {'backup.success': json.dumps({'at': 3601, 'location': self.owner.lease().location})}
            self.owner.status['data'], self.file.backups = dict(success), 1
            with mock.patch.object(self.file, 'has_backup', side_effect=OSError('no route')):
                self.sites.elapse(3600)
            self.sites.elapse(30)
            self.assertEqual(success, self.owner.status['data'])
            self.file.backups, self.file.content = 0, None if loses_lease else self.file.content
            self.sites.elapse(seconds, 60)
            self.assertEqual(['backup.failure'], list(self.owner.status['data']))

    def test_goes_to_the_later_of_two_writers_and_to_no_reader(self):
        site = self.sites.replace_all()
        with mock.patch.object(self.file, 'write', side_effect=OSError('AccessDenied')):
            self.assertIn('AccessDenied', wait_of(site))
        path_lease.time.sleep = lambda _: self.file.write({'holder': 'other', 'beat': 'b'})
        self.assertIn('at the same time', wait_of(site))


class PathOfReleaseWithoutLeases(LeaseTest):
    def test_is_kept_through_the_update_without_a_wait(self):
        self.assertEqual('', refusal(self.owner))

    def test_is_not_taken_by_a_cluster_with_other_data(self):
        self.assertEqual('other data', refusal(self.owner, check_history=mock.Mock(side_effect=OSError('other data'))))
        self.assertIsNone(self.file.content)

    def test_gets_a_lease_before_the_next_backup_but_not_for_a_copied_result(self):
        own = self.owner.lease().location
        for at, location, is_taken in ((3599, own, False), (3601, 'other', False), (3601, own, True)):
            self.owner.status['data']['backup.success'] = json.dumps({'at': at, 'location': location})
            self.sites.elapse(30)
            self.assertEqual(is_taken, self.file.content is not None)

    def test_is_recovered_only_if_nothing_is_uploaded(self):
        site = self.observing(150)
        self.assertIn('is observed', wait_of(site))
        self.file.uploads += 1
        self.assertIn('is in use', wait_of(site))
        self.assertEqual('', wait_of(self.observing()))


class SeededHistories(unittest.TestCase):
    def test_only_the_owner_writes_and_each_disaster_is_recovered(self):
        counts = collections.Counter()
        for seed in range(100):
            with self.subTest(seed=seed), Sites(MemoryLease()).patched() as sites:
                self.history(random.Random(seed), sites, counts)
        self.assertGreater(min(counts.values()), 100)

    def history(self, rng, sites, counts):
        owner = sites.add()
        owner.lease().require()
        for step in rng.choices(['copy', 'restart', 'short outage', 'long outage', 'disaster', 'time'], k=15):
            counts[step] += 1
            if step == 'copy':
                sites.add(rng.choice(['shop', 'staging']), rng.choice([None, *sites.running]))
            elif step == 'restart':
                rng.choice(sites.running).restart(rng.randint(1, 3))
            elif step in ('long outage', 'disaster'):
                sites.elapse(90)  # each copy has seen a renewal
            if step == 'disaster':
                sites.running.remove(owner)
                owner = sites.add(copy_of=rng.choice([None, owner]))
            owner.is_cut_off = 'outage' in step
            sites.elapse({'short outage': 60, 'long outage': 300, 'disaster': 180}.get(step, 30))
            for site in sites.running:
                self.assertTrue(site is owner or rng.choice([refusal, wait_of])(site), 'a copy writes')
            owner.is_cut_off = False
            self.assertEqual('', rng.choice([refusal, wait_of])(owner))
            sites.elapse(30)
            rng.shuffle(sites.running)
