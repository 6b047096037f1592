"""Leases as 09f0b19a has written them, and the paths of 15708ba, which have none."""
from backups.sites import Sites
from cdk8s_patterns.backup import path_lease
from cdk8s_patterns.mysql.backup import repository
from stored_data.samples import BucketTest, sample


class FirstFormat(BucketTest):
    def sites_with(self, name):
        self.file = repository.Repository(self.bucket_of(name)).lease_file()
        return self.enter(Sites(self.file).patched())

    def test_the_holder_keeps_its_lease_and_its_term(self):
        for state in ('running', 'hibernating'):
            with self.subTest(state):
                sites = self.sites_with('09f0b19a/lease/' + state)
                holder, before = sites.add(), self.file.read()
                holder.status = sample('09f0b19a/lease/backup-status.json')
                self.assertEqual(path_lease.OWN, holder.lease().view().seen['beat'])
                sites.elapse(60)
                holder.lease().require()
                after = self.file.read()
                self.assertEqual(('uid-of-the-holder', before['term']), (after['holder'], after['term']))
                self.assertFalse(after['asleep'])

    def test_another_cluster_never_takes_the_path_of_a_hibernating_holder(self):
        other = self.sites_with('09f0b19a/lease/hibernating').replace_all()
        self.assertRaisesRegex(path_lease.NotHeld, 'belongs to a hibernating cluster', other.lease().require)

    def test_another_cluster_takes_a_lease_that_stays_silent(self):
        sites = self.sites_with('09f0b19a/lease/running')
        self.assertRaises(path_lease.Undecided, sites.add().lease().require)
        other = sites.replace_all()
        other.lease().require()
        self.assertEqual(other.status['metadata']['uid'], self.file.read()['holder'])

    def test_a_path_without_a_lease_is_observed_before_it_is_recovered(self):
        sites = self.sites_with('15708ba/mysql')
        recover = path_lease.path_history.Start(path_lease.path_history.RECOVER, '')
        self.assertIn('is observed', sites.add().lease().before_bootstrap(recover).why)
        self.assertEqual(recover, sites.replace_all().lease().before_bootstrap(recover))
