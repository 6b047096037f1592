"""The record of how a path is encrypted, so that one set of passphrases always restores all that it holds."""
from typing import Any, List, Optional

from . import encryption

KEY = 'key.json'
OTHER_PATH = 'or back up to another path'


class WrongKey(OSError):
    """The passphrases don't fit the path."""


def record_for(passphrases: List[bytes]) -> dict:
    """`check` is an encrypted object without content, in hexadecimal."""
    return {'check': b''.join(encryption.encrypt([], passphrases[0])).hex() if passphrases else None}


def sample_of(record: Any) -> Optional[bytes]:
    """Returns the object of a record, or None for a missing or damaged record."""
    try:
        return b'' if record['check'] is None else bytes.fromhex(record['check'])
    except (TypeError, KeyError, ValueError):
        return None


def opens(sample: bytes, passphrases: List[bytes]) -> bool:
    """`sample`: the start of a stored object, with at least its first frame."""
    if not passphrases:
        return not sample.startswith(encryption.MAGIC)
    try:
        next(encryption.decrypt([sample], passphrases, ''))
        return True
    except encryption.Unreadable:
        return False


def mismatch(path: str, sample: bytes, passphrases: List[bytes]) -> str:
    """Returns why these passphrases don't open a path, and what would."""
    if not passphrases:
        return 'the path %s is encrypted, and no passphrase is set: set its passphrase' % path
    if not sample.startswith(encryption.MAGIC):
        return 'the path %s isn\'t encrypted, and a passphrase is set: leave the passphrase out' % path
    return ('the path %s is encrypted with another passphrase: put that passphrase into the Secret, alone or as a '
            'further line' % path)
