"""The lease (path_lease.py) of a path that `Store` reaches."""
import contextlib
from typing import Any

from ..path_lease import FILE
from .encryption import Unreadable
from .object_store import Store


class StoredLease:
    def __init__(self, store: Store, uploads: str) -> None:
        """`uploads`: the prefix of the most frequent uploads, whose keys ascend."""
        self.store, self.uploads = store, uploads

    def read(self) -> Any:
        with contextlib.suppress(Unreadable):
            return self.store.get_json(FILE)
        return None

    def write(self, lease: dict) -> None:
        self.store.put_json(FILE, lease)

    def newest(self) -> str:
        return max(self.store.list(self.uploads), default='')
