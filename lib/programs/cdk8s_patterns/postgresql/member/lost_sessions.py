"""Ends the sessions of lost clients (lost_clients.py), which frees their locks."""
from ...engine.member import lost_clients
from ..psql import Sql
from .polled_thread import PolledThread

PORT = 5432
TERMINATE = 'select pg_terminate_backend(pid) from pg_stat_activity where (client_addr, client_port) in (values %s)'


class LostSessions(PolledThread):
    def __init__(self, sql: Sql) -> None:
        self.sql = sql

    def run(self) -> None:
        lost_clients.watch(PORT, self.disconnect)

    def disconnect(self, clients: list[lost_clients.Client]) -> None:
        self.sql(TERMINATE % ', '.join("('%s'::inet, %d)" % client for client in clients))
