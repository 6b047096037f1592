"""Which values of a Secret can be used as passwords."""
import unicodedata
from typing import Optional

# For the passwords of clients. System passwords have no minimum.
MIN_LENGTH = 8


def violation(value: bytes, min_length: int = 1, max_bytes: Optional[int] = None) -> Optional[str]:
    """Returns why a value can't be used, as the end of a sentence, or None."""
    try:
        password = value.decode()
    except UnicodeDecodeError:
        return 'isn\'t valid UTF-8'
    if not password:
        return 'is empty'
    if not password.isprintable() and any(unicodedata.category(character) == 'Cc' for character in password):
        return 'has a line break or another control character'
    if len(password) < min_length:
        return 'has fewer than %d characters' % min_length
    if max_bytes is not None and len(value) > max_bytes:
        return 'has more than %d bytes' % max_bytes
    return None
