"""Computes and verifies hashes of caching_sha2_password outside of the server, so that no statement contains a password.

The format is `$A$`, the number of rounds divided by 1000 as three hexadecimal digits, `$`, a salt of 20 characters, and a SHA-crypt digest.

@see https://dev.mysql.com/doc/refman/8.4/en/caching-sha2-pluggable-authentication.html
@see https://www.akkadia.org/drepper/SHA-crypt.txt
"""
import hashlib
import hmac
import secrets
from typing import Optional

PREFIX = b'$A$'
# The default of MySQL 8.4, and the minimum of all versions.
ROUNDS = 5000
SALT_LENGTH = 20
ALPHABET = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'
# The order in which SHA-crypt encodes the 32 bytes of a digest, three bytes as four characters.
ORDER = [(i * 21 % 30, (i * 21 + 10) % 30, (i * 21 + 20) % 30) for i in range(10)]


def verifier(password: str, salt: Optional[bytes] = None, rounds: int = ROUNDS) -> bytes:
    salt = salt or ''.join(secrets.choice(ALPHABET) for _ in range(SALT_LENGTH)).encode()
    return PREFIX + b'%03X$' % (rounds // 1000) + salt + sha_crypt(password.encode(), salt, rounds).encode()


def matches(password: str, stored: bytes) -> bool:
    """Returns whether a stored hash belongs to the password."""
    try:
        rounds, salt = int(stored[3:6], 16) * 1000, stored[7:7 + SALT_LENGTH]
    except ValueError:
        return False
    return stored[:3] == PREFIX and len(salt) == SALT_LENGTH and hmac.compare_digest(stored, verifier(password, salt, rounds))


def sha_crypt(password: bytes, salt: bytes, rounds: int) -> str:
    inner = digest(password + salt + password)
    start = password + salt + repeated(inner, len(password))
    length = len(password)
    while length:
        start += inner if length & 1 else password
        length >>= 1
    found = digest(start)
    key = repeated(digest(password * len(password)), len(password))
    salt_bytes = repeated(digest(salt * (16 + found[0])), len(salt))
    for i in range(rounds):
        found = digest((key if i & 1 else found) + (salt_bytes if i % 3 else b'') + (key if i % 7 else b'') + (found if i & 1 else key))
    return ''.join(encode(found[a] << 16 | found[b] << 8 | found[c], 4) for a, b, c in ORDER) + encode(found[31] << 8 | found[30], 3)


def digest(content: bytes) -> bytes:
    return hashlib.sha256(content).digest()


def repeated(content: bytes, length: int) -> bytes:
    return (content * (length // len(content) + 1))[:length]


def encode(number: int, count: int) -> str:
    return ''.join(ALPHABET[number >> 6 * i & 63] for i in range(count))
