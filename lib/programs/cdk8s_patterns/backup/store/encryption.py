"""Authenticated encryption of streams: AES-256-CTR by OpenSSL, then HMAC-SHA256.

An object is MAGIC, a salt, a nonce, and frames. A frame is FRAME_BYTES of ciphertext and their HMAC. The last frame is shorter, and can be empty.
The keys of a frame depend on the passphrase, the header and the frame's position. So changed, reordered and missing frames are detected before their
content is used. Existing backups depend on every constant here: docs/reference/encryption-format.md.
"""
import functools
import hashlib
import hmac
import itertools
import os
import subprocess
from typing import Iterable, Iterator, List

from .byte_streams import MEBIBYTE, reader

MAGIC = b'cdk8s-patterns-encrypted-1\n'
SALT_BYTES, NONCE_BYTES, TAG_BYTES = 16, 16, 32
KEY_BYTES, IV_BYTES = 32, 16
FRAME_BYTES = 4 * MEBIBYTE
# https://cheatsheetseries.owasp.org/cheatsheets/Password_Storage_Cheat_Sheet.html#pbkdf2
ITERATIONS = 600_000
# One for each process, so that thousands of archived logs need one key derivation.
SALT = os.urandom(SALT_BYTES)


class Unreadable(OSError):
    """A stored object is damaged, or the passphrase doesn't fit. Reading it again doesn't help."""


def encrypt(source: Iterable[bytes], passphrase: bytes) -> Iterator[bytes]:
    file, header = reader(source), SALT + os.urandom(NONCE_BYTES)
    yield MAGIC + header
    for index in itertools.count():
        key = frame_key(passphrase, header, index)
        ciphertext = aes_ctr(key, file.read(FRAME_BYTES))
        yield ciphertext
        yield tag(key, ciphertext)
        if len(ciphertext) < FRAME_BYTES:
            return


def decrypt(source: Iterable[bytes], passphrases: List[bytes], name: str) -> Iterator[bytes]:
    """Tries each passphrase. `name` is for error messages."""
    file = reader(source)
    if file.read(len(MAGIC)) != MAGIC:
        raise Unreadable('%s is damaged, or isn\'t encrypted: then restore it without a passphrase' % name)
    header = file.read(SALT_BYTES + NONCE_BYTES)
    for index in itertools.count():
        frame = file.read(FRAME_BYTES + TAG_BYTES)
        ciphertext = frame[:-TAG_BYTES]
        keys = (frame_key(passphrase, header, index) for passphrase in passphrases)
        key = next((key for key in keys if hmac.compare_digest(tag(key, ciphertext), frame[-TAG_BYTES:])), None)
        if key is None:
            raise Unreadable('%s is damaged%s' % (name, '' if index else ', or was encrypted with another passphrase'))
        yield aes_ctr(key, ciphertext)
        if len(ciphertext) < FRAME_BYTES:
            return


@functools.lru_cache()
def master_key(passphrase: bytes, salt: bytes) -> bytes:
    return hashlib.pbkdf2_hmac('sha256', passphrase, salt, ITERATIONS)


def frame_key(passphrase: bytes, header: bytes, index: int) -> bytes:
    return hmac.digest(master_key(passphrase, header[:SALT_BYTES]), header + index.to_bytes(8, 'big'), 'sha256')


def tag(key: bytes, ciphertext: bytes) -> bytes:
    return hmac.digest(hmac.digest(key, b'authentication', 'sha256'), ciphertext, 'sha256')


def aes_ctr(key: bytes, data: bytes) -> bytes:
    """Python has no AES. OpenSSL's library is several times faster than its command, which starts for each frame."""
    secret = hmac.digest(key, b'encryption', 'sha256').hex()
    return data and (by_library if has_library() else by_command)(secret, data)


@functools.lru_cache()
def has_library() -> bool:
    """An embedded Python, such as that of mysqlsh, may lack ctypes, or hide the functions of its OpenSSL."""
    try:
        by_library('probe', b'probe')
    except (ImportError, AttributeError, OSError):
        return False
    return True


def by_command(secret: str, data: bytes) -> bytes:
    # -K would show the key in the process list. The secret is random and used once, so it needs neither salt nor iterations.
    command = ['openssl', 'enc', '-aes-256-ctr', '-pbkdf2', '-iter', '1', '-md', 'sha256', '-nosalt', '-pass', 'env:SECRET']
    result = subprocess.run(command, input=data, env={**os.environ, 'SECRET': secret}, capture_output=True)
    if result.returncode != 0 or len(result.stdout) != len(data):
        raise OSError('openssl failed: ' + result.stderr.decode(errors='replace').strip())
    return result.stdout


def by_library(secret: str, data: bytes) -> bytes:
    """The same as `by_command`, with the libcrypto that hashlib is linked to."""
    import _hashlib
    import ctypes
    library = ctypes.CDLL(getattr(_hashlib, '__file__', None))
    library.EVP_CIPHER_CTX_new.restype = library.EVP_aes_256_ctr.restype = ctypes.c_void_p
    context, cipher = ctypes.c_void_p(library.EVP_CIPHER_CTX_new()), ctypes.c_void_p(library.EVP_aes_256_ctr())
    derived = hashlib.pbkdf2_hmac('sha256', secret.encode(), b'', 1, KEY_BYTES + IV_BYTES)
    output, length = ctypes.create_string_buffer(len(data)), ctypes.c_int()
    succeeded = (library.EVP_EncryptInit_ex(context, cipher, None, derived[:KEY_BYTES], derived[KEY_BYTES:]) == 1
                 and library.EVP_EncryptUpdate(context, output, ctypes.byref(length), data, len(data)) == 1)
    library.EVP_CIPHER_CTX_free(context)
    if not succeeded or length.value != len(data):
        raise OSError('AES of libcrypto failed')
    return output.raw
