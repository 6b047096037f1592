"""The lease (path_lease.py) of a path that `Store` reaches."""
import contextlib
from typing import Any, Callable

from ..path_lease import FILE
from .encryption import Unreadable
from .object_store import Store


class StoredLease:
    def __init__(self, store: Store, uploads: str, backups: Callable[[], list]) -> None:
        """`uploads`: the prefix of the most frequent uploads, whose keys ascend. `backups` lists the full backups."""
        self.store, self.uploads, self.backups = store, uploads, backups

    def read(self, name: str = FILE) -> Any:
        with contextlib.suppress(Unreadable):
            return self.store.get_json(name)
        return None

    def write(self, content: dict, name: str = FILE) -> None:
        self.store.put_json(name, content)

    def has_backup(self) -> bool:
        return bool(self.backups())

    def newest(self) -> str:
        return max(self.store.list(self.uploads), default='')
