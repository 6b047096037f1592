import unittest

from cdk8s_patterns.mysql.controller import password_hash

# select hex(authentication_string) from mysql.user after: create user x identified by 'pencil pencil', by a server of 9.7.4
SERVER_VERIFIER = bytes.fromhex('244124303041241E313856575A6704250308070B627C49510960444C536F2F7A5542322E51457A465A6470696D653861'
                            '48524A584D4F617A6E6E335A6B65676A4B4C6B2F762E')


class Verifier(unittest.TestCase):
    def test_equals_the_verifier_that_the_server_creates(self):
        self.assertEqual(SERVER_VERIFIER, password_hash.verifier('pencil pencil', SERVER_VERIFIER[7:27], 10_000))

    def test_is_different_each_time_and_matches_only_its_password(self):
        first, second = password_hash.verifier('long enough'), password_hash.verifier('long enough')
        self.assertNotEqual(first, second)
        for created in (first, second, SERVER_VERIFIER):
            password = 'pencil pencil' if created == SERVER_VERIFIER else 'long enough'
            self.assertTrue(password_hash.matches(password, created))
            self.assertFalse(password_hash.matches(password + ' ', created))

    def test_rejects_malformed_verifiers(self):
        for stored in (b'', b'$A$', b'$A$005$short', b'$B$' + SERVER_VERIFIER[3:], SERVER_VERIFIER[:-1], b'$A$zzz$' + SERVER_VERIFIER[7:], b'*' * 41):
            with self.subTest(stored):
                self.assertFalse(password_hash.matches('pencil pencil', stored))

    def test_supports_passwords_with_non_ASCII_characters_and_of_any_length(self):
        for password in ('längere Wörter', 'x' * 200, "quotes ' and \\ too"):
            self.assertTrue(password_hash.matches(password, password_hash.verifier(password)))

    def test_has_a_salt_without_characters_that_MySQL_rejects(self):
        salt = password_hash.verifier('long enough')[7:27]
        self.assertEqual((20, False), (len(salt), b'$' in salt or b'\0' in salt))


if __name__ == '__main__':
    unittest.main()
