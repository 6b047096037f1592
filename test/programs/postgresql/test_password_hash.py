import base64
import unittest

from cdk8s_patterns.postgresql import password_hash


class Verifier(unittest.TestCase):
    def test_equals_the_verifier_that_postgresql_creates(self):
        # select rolpassword from pg_authid after: create role r password 'pencil', with the salt and iterations of RFC 7677's example
        created = password_hash.verifier('pencil', base64.b64decode('W22ZaJ0SNY7soEsUEjb6gQ=='), 4096)
        self.assertEqual('SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:'
                         'wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=', created)

    def test_is_different_each_time_and_matches_only_its_password(self):
        first, second = password_hash.verifier('long enough'), password_hash.verifier('long enough')
        self.assertNotEqual(first, second)
        for created in (first, second):
            self.assertTrue(password_hash.matches('long enough', created))
            self.assertFalse(password_hash.matches('long enougH', created))

    def test_rejects_malformed_verifiers(self):
        for stored in ('', 'md5abc', 'SCRAM-SHA-256$x:y$z', 'SCRAM-SHA-256$4096:!$a:b', 'a$b', 'a$b$c'):
            with self.subTest(stored):
                self.assertFalse(password_hash.matches('long enough', stored))

    def test_normalizes_passwords_with_saslprep_as_clients_do(self):
        self.assertEqual('IX', password_hash.prepared('I\u00adX'))
        self.assertEqual('a b', password_hash.prepared('a\u00a0b'))
        self.assertEqual('a', password_hash.prepared('\u00aa'))
        self.assertEqual('e\u0301\ue000', password_hash.prepared('e\u0301\ue000'))  # prohibited: not normalized
        self.assertEqual('\u00e9', password_hash.prepared('e\u0301'))


if __name__ == '__main__':
    unittest.main()
