"""Observes the WAL that each member hasn't archived yet. Replicas archive too, so each of them can fill its volume alone."""
import time
from typing import Callable

from .cluster_state import Members

INTERVAL_SECONDS = 15
# pgbackrest_push.py and backup_agent.py write the files.
BACKLOG = """
    select json_build_object('bytes', count(*) * pg_size_bytes(current_setting('wal_segment_size')),
        'seconds', coalesce(extract(epoch from now() - min(modification)), 0), 'error', pg_read_file('/tmp/archive-error', 0, 600, true),
        'available', nullif(pg_read_file('/tmp/available-bytes', 0, 20, true), '')::bigint)
      from pg_ls_archive_statusdir() where name ~ 'ready$' and current_setting('archive_mode') <> 'off'"""


class Archivers:
    def __init__(self, query: Callable[[str, str], dict]) -> None:
        self.query = query
        self.known: dict[str, dict] = {}
        self.errors: dict[str, str] = {}
        self.next_query = 0.0

    def backlogs(self, members: Members) -> dict[str, dict]:
        """A member that can't be queried keeps its last backlog, which may be what has stopped it."""
        self.known = {name: backlog for name, backlog in self.known.items() if name in members}
        if time.monotonic() >= self.next_query:
            self.next_query = time.monotonic() + INTERVAL_SECONDS
            self.errors = {}
            for name in (name for name, member in members.items() if member and member['state'] in ('running', 'streaming')):
                try:
                    self.known[name] = self.query(name, BACKLOG)
                except OSError as error:
                    self.errors[name] = str(error)
        return self.known
