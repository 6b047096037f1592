"""Lists in messages, which have to stay short enough for an Event."""
from typing import Sequence

MAX_NAMES = 8


def abridged(items: Sequence[str], limit: int = MAX_NAMES, separator: str = ', ') -> str:
    """Joins the first items, and counts the others: `a, b and 3 more`."""
    return separator.join(items[:limit]) + (' and %d more' % (len(items) - limit) if items[limit:] else '')
