import gzip
import hashlib
import hmac
import random
import subprocess
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.backup.store import encryption

# Written by the release 15708ba. They must never be regenerated.
FIXTURES = Path(__file__).parent / 'fixtures'
RELEASED = [
    ('empty.encrypted', 'fixture', hashlib.sha256(b'').hexdigest()),
    ('text.encrypted', 'pässphrase with spaces ', hashlib.sha256('Grüße from a backup\n'.encode()).hexdigest()),
    # its plaintext begins with the key stream, so that the file packs well
    ('two-frames.encrypted.gz', 'fixture', 'd0e18d0dfc72d6ffe61ee272d57a5bc30ecaa0eaa5e18f55e8dad8799b1c56e3'),
]
FRAME, TAG, HEADER = 24, 32, 59


def as_documented(stored, passphrase):
    """Decrypts by docs/reference/encryption-format.md alone."""
    def mac(key, message):
        return hmac.new(key, message, hashlib.sha256).digest()
    assert stored[:27] == b'cdk8s-patterns-encrypted-1\n'
    salt, nonce, rest, plaintext, number = stored[27:43], stored[43:59], stored[59:], b'', 0
    master = hashlib.pbkdf2_hmac('sha256', passphrase, salt, 600000, 32)
    while True:
        whole, rest = rest[:4194304 + 32], rest[4194304 + 32:]
        ciphertext, frame = whole[:-32], mac(master, salt + nonce + number.to_bytes(8, 'big'))
        assert whole[-32:] == mac(mac(frame, b'authentication'), ciphertext)
        derived = hashlib.pbkdf2_hmac('sha256', mac(frame, b'encryption').hex().encode(), b'', 1, 48)
        plaintext += subprocess.run(['openssl', 'enc', '-d', '-aes-256-ctr', '-K', derived[:32].hex(), '-iv', derived[32:].hex()],
                                    input=ciphertext, capture_output=True, check=True).stdout
        if len(ciphertext) < 4194304:
            return plaintext
        number += 1


def by_library(stored, passphrase):
    return b''.join(encryption.decrypt([stored], [passphrase], 'backup'))


class WrittenFormat(unittest.TestCase):
    def setUp(self):
        # other tests derive keys with one iteration
        encryption.master_key.cache_clear()

    def test_objects_of_the_first_release_stay_readable(self):
        for name, passphrase, digest in RELEASED:
            stored = (FIXTURES / name).read_bytes()
            for decrypt in (as_documented, by_library):
                plaintext = decrypt(gzip.decompress(stored) if name.endswith('.gz') else stored, passphrase.encode())
                self.assertEqual(digest, hashlib.sha256(plaintext).hexdigest(), name)

    def test_new_objects_can_be_decrypted_without_the_library(self):
        for length in (4194304, 4194305):
            data = random.Random(length).randbytes(length)
            self.assertTrue(data == as_documented(b''.join(encryption.encrypt([data], b'secret')), b'secret'))


def frames_of(stored):
    return [stored[at:at + FRAME + TAG] for at in range(HEADER, len(stored), FRAME + TAG)]


def tampered(stored, other, rng):
    """Yields each kind of damage, at random places. `other` has the same passphrase and salt."""
    header, frames, foreign = stored[:HEADER], frames_of(stored), frames_of(other)
    at, i, j = rng.randrange(len(stored)), rng.randrange(len(frames)), rng.randrange(len(frames))
    swapped = list(frames)
    swapped[i], swapped[j] = frames[j], frames[i]
    yield 'flipped', stored[:at] + bytes([stored[at] ^ 1 << rng.randrange(8)]) + stored[at + 1:]
    yield 'cut', stored[:at]
    yield 'cut at the end of a frame', header + b''.join(frames[:i])
    yield 'cut before a tag', stored[:-TAG]
    yield 'dropped', header + b''.join(frames[:i] + frames[i + 1:])
    yield 'reordered', header + b''.join(swapped)
    yield 'duplicated', header + b''.join(frames[:j] + [frames[i]] + frames[j:])
    yield 'appended', stored + rng.choice([rng.randbytes(rng.randint(1, 3 * FRAME)), frames[i], other])
    yield 'spliced', header + b''.join(frames[:i] + [foreign[min(i, len(foreign) - 1)]] + frames[i + 1:])
    yield 'with a foreign end', header + b''.join(frames[:i] + foreign[i:])
    yield 'with a foreign header', other[:HEADER] + stored[HEADER:]


@mock.patch.multiple(encryption, FRAME_BYTES=FRAME, ITERATIONS=1)
class Tampering(unittest.TestCase):
    def test_is_detected_before_any_wrong_byte_is_returned(self):
        for seed in range(300):
            rng = random.Random(seed)
            data = rng.randbytes(rng.randrange(5) * FRAME + rng.choice([0, rng.randrange(FRAME)]))
            stored, other = (b''.join(encryption.encrypt([one], b'secret')) for one in (data, rng.choice([data, data[::-1] * 2])))
            for kind, changed in tampered(stored, other, rng):
                if changed == stored:
                    continue
                returned = []
                with self.assertRaises(encryption.Unreadable, msg='%s, seed %d' % (kind, seed)):
                    for chunk in encryption.decrypt([changed], [b'new', b'secret'], 'backup'):
                        returned.append(chunk)
                self.assertTrue(data.startswith(b''.join(returned)), (kind, seed))
