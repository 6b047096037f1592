"""Logging for loops, which find the same state many times."""
from typing import Dict, Hashable, Optional


class LogOnce:
    """Prints a message unless it repeats the previous message of its topic."""

    def __init__(self) -> None:
        self.previous: Dict[Hashable, Optional[str]] = {}

    def log(self, message: Optional[str], topic: Hashable = None) -> None:
        """None prints nothing and resets the topic."""
        if message is not None and message != self.previous.get(topic):
            print(message, flush=True)
        self.previous[topic] = message

    __call__ = log
