import hashlib
import random
import unittest

from cdk8s_patterns.valkey.member import acl

USERS = ('backup', 'replication', 'sentinel')


def passwords(version):
    return {user: user + version for user in USERS}


class Rotation(unittest.TestCase):
    def test_never_lets_a_member_log_in_with_a_password_that_another_rejects(self):
        for seed in range(50):
            rng, secret = random.Random(seed), 0
            logins, read = [acl.accept(None, '0', passwords('0'))] * 3, ['0'] * 3
            for step in range(150):
                secret += step < 40 and rng.random() < 0.1
                me = rng.randrange(3)
                read[me] = str(secret) if rng.random() < 0.5 else read[me]
                accepted = acl.accept(logins[me], read[me], passwords(read[me]))
                logins[me] = acl.advance(accepted, passwords(read[me]), logins[:me] + logins[me + 1:])
                for one in logins:
                    for other in logins:
                        self.assertIn(one['used']['sentinel'], other['accepted']['sentinel'], seed)
            self.assertEqual([acl.accept(None, str(secret), passwords(str(secret)))] * 3, logins, seed)

    def test_is_not_begun_by_a_change_of_the_metadata(self):
        logins = acl.accept(acl.accept(None, '1', passwords('a')), '2', passwords('a'))
        self.assertEqual((False, '2'), (acl.is_rotating(logins), logins['uses']))


class Files(unittest.TestCase):
    def test_have_only_hashes_and_a_default_user_that_can_only_replay_the_aof(self):
        accounts = [{'name': 'app', 'rules': '~* +get'}, {'name': 'late', 'rules': '~* +get'}]
        for render in (acl.of_server, acl.of_sentinel):
            text = render('agent secret', acl.accept(None, '1', passwords(' secret')), accounts, {'app': 'app secret'})
            self.assertTrue(text.startswith('user default off resetpass ~* &* +@all\n'))
            self.assertIn('user app on #%s ' % hashlib.sha256(b'app secret').hexdigest(), text)
            self.assertNotRegex(text, 'secret|late')

    def test_let_the_account_default_log_in_only_when_it_has_a_password(self):
        accounts = [{'name': 'default', 'rules': '~* +get'}]
        for render in (acl.of_server, acl.of_sentinel):
            for known, state in [({}, 'off resetpass'), ({'default': 'secret'}, 'on ' + acl.hashed('secret'))]:
                text = render('agent secret', acl.accept(None, '1', passwords('')), accounts, known)
                self.assertEqual(1, text.count('user default '))
                self.assertIn('user default %s ' % state, text)
