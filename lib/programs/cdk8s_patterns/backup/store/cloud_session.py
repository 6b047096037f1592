"""Keeps the temporary credentials of the pod's cloud identity for all threads, and renews them before they expire."""
import functools
import threading
import time
from typing import Dict, Optional

from ...common import logger
from . import token_services

# After a failed renewal, while the previous credentials are still valid.
RETRY_SECONDS = 60


class CloudSession:
    def __init__(self, location: dict) -> None:
        self.location, self.lock = location, threading.Lock()
        self.keys: Dict[str, str] = {}
        self.renewal = self.expiry = float('-inf')

    def credentials(self, timeout: float) -> Dict[str, str]:
        """Renews them after half of their lifetime, so that a shorter outage of the token service stops nothing."""
        with self.lock:
            now = time.monotonic()
            if now >= min(self.renewal, self.expiry):
                try:
                    self.keys, seconds = token_services.fetch(self.location, timeout)
                    self.renewal, self.expiry = now + seconds / 2, now + seconds
                except OSError as error:
                    if time.monotonic() >= self.expiry:
                        raise
                    self.renewal = time.monotonic() + RETRY_SECONDS
                    logger.warning('keeping the previous credentials: %s' % error)
            return self.keys

    def discard(self, keys: Dict[str, str]) -> None:
        """For credentials that the store has rejected. Another thread may have replaced them already."""
        with self.lock:
            if keys is self.keys:
                self.expiry = float('-inf')


@functools.lru_cache()
def session_for(kind: Optional[str], region: Optional[str], ca_file: Optional[str]) -> CloudSession:
    """A program opens its store many times."""
    return CloudSession({'type': kind, 'region': region, 'caFile': ca_file})
