"""Logging for loops, which find the same state many times."""
from typing import Dict, Hashable, Optional

from . import logger


class LogOnce:
    """Prints a message unless it repeats the previous message of its topic."""

    def __init__(self, level: str = 'INFO') -> None:
        self.level = level
        self.previous: Dict[Hashable, Optional[str]] = {}

    def log(self, message: Optional[str], topic: Hashable = None, level: Optional[str] = None) -> None:
        """None prints nothing and resets the topic."""
        if message is not None and message != self.previous.get(topic):
            logger.write(level or self.level, message)
        self.previous[topic] = message

    __call__ = log
