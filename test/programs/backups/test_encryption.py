import random
import unittest
from unittest import mock

from cdk8s_patterns.backup.store import encryption

FRAME = 32
STORED = '2b32750add962be028ba30160606f437e6ea3de048d621208a69f8bcb9c3c8cd767a7d6138e7211a4b4913f743abcee9c1059ff5f40533568fad2532f92b97797a64'


def encrypt(data, passphrase=b'secret'):
    return b''.join(encryption.encrypt([data[:5], b'', data[5:]], passphrase))


def decrypt(data, passphrases=(b'secret',)):
    return b''.join(encryption.decrypt([data], passphrases, 'backup'))


@mock.patch.multiple(encryption, FRAME_BYTES=FRAME, ITERATIONS=1)
class EncryptedStreams(unittest.TestCase):
    def test_data_of_any_length_is_decrypted(self):
        for length in range(3 * FRAME + 2):
            data = random.Random(length).randbytes(length)
            self.assertEqual(data, decrypt(encrypt(data)))

    def test_no_key_stream_is_used_twice(self):
        frames = [frame for _ in range(2) for frame in list(encryption.encrypt([bytes(2 * FRAME)], b'secret'))[1:4:2]]
        self.assertEqual(5, len({bytes(FRAME), *frames}))

    def test_every_changed_byte_and_every_truncation_is_detected(self):
        stored = encrypt(bytes(2 * FRAME))
        for i in range(len(stored)):
            self.assertRaises(OSError, decrypt, stored[:i])
            self.assertRaises(OSError, decrypt, stored[:i] + bytes([stored[i] ^ 1]) + stored[i + 1:])
        self.assertRaises(OSError, decrypt, stored + b'x')

    def test_reordered_frames_are_detected(self):
        parts = list(encryption.encrypt([bytes(2 * FRAME)], b'secret'))
        self.assertRaises(OSError, decrypt, b''.join(parts[i] for i in (0, 3, 4, 1, 2, 5, 6)))

    def test_a_previous_passphrase_decrypts_only_while_it_is_listed(self):
        self.assertEqual(b'data', decrypt(encrypt(b'data'), [b'new', b'secret']))
        self.assertRaisesRegex(OSError, 'another passphrase', decrypt, encrypt(b'data'), [b'new'])


class EncryptionFormat(unittest.TestCase):
    def test_the_openssl_command_and_its_library_give_the_same_result(self):
        self.assertEqual(encryption.by_command('ab12', bytes(1000)), encryption.by_library('ab12', bytes(1000)))

    def test_an_existing_backup_remains_readable(self):
        self.assertEqual(b'ok', decrypt(b'cdk8s-patterns-encrypted-1\n' + bytes.fromhex(STORED)))
