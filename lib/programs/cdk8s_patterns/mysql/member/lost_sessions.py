"""Ends the sessions of lost clients (lost_clients.py), which frees their locks."""
import threading

from ...engine.member import lost_clients
from .. import sql

PORT = 3306
# Members have their own timeouts.
SESSIONS = "SELECT id FROM information_schema.processlist WHERE host IN (%s) AND user <> 'replication'"


def start() -> None:
    threading.Thread(target=lost_clients.watch, args=(PORT, disconnect), daemon=True).start()


def disconnect(clients: list[lost_clients.Client]) -> None:
    hosts = ', '.join("'%s:%d'" % client for client in clients)
    sessions = sql.run(SESSIONS % hosts, user=sql.ROOT).split()
    if sessions:
        sql.run(''.join('KILL %d;' % int(session) for session in sessions), user=sql.ROOT)
