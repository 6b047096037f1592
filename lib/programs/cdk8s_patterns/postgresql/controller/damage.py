"""Detects that a running server has lost files, by the SQLSTATE with which it rejects connections.

Such a server may run indefinitely: existing connections and replication continue, and Patroni keeps its role. No PostgreSQL client program
prints the SQLSTATE of a rejected connection, so this module calls libpq directly.

@see https://www.postgresql.org/docs/current/errcodes-appendix.html
"""
import contextlib
import ctypes
import os
import re
import select
import time
from typing import Optional

from ...common import logger

# `max_connections`, a password or a start have other codes. XX000, by which PostgreSQL reports some damaged files too, may mean anything.
DAMAGE = {'58P01': 'a file is missing', 'XX001': 'data is corrupted', 'XX002': 'an index is corrupted'}
TIMEOUT_SECONDS = 3
# Constants of libpq-fe.h: the severity and the SQLSTATE alone, and what PQconnectPoll returns.
PQERRORS_SQLSTATE = 3
FAILED, READING, WRITING, OK = range(4)


def damage(psql: str, **parameters: str) -> Optional[str]:
    """Returns the error by which a server reports missing or damaged files, or None. `parameters` are those of a connection string."""
    try:
        codes = rejection(load(psql), ' '.join('%s=%s' % (name, quoted(value)) for name, value in parameters.items()))
    except OSError as error:
        logger.warning('no SQLSTATE: %s' % error)
        return None
    return next(('%s (SQLSTATE %s)' % (DAMAGE[code], code) for code in codes if code in DAMAGE), None)


def load(psql: str) -> ctypes.CDLL:
    """Returns libpq: the one of psql, or the system's."""
    beside = os.path.join(os.path.dirname(os.path.dirname(psql)), 'lib', 'libpq.so.5')
    libpq = ctypes.CDLL(beside if os.path.exists(beside) else 'libpq.so.5')
    libpq.PQconnectStart.restype, libpq.PQconnectStart.argtypes = ctypes.c_void_p, [ctypes.c_char_p]
    libpq.PQerrorMessage.restype = ctypes.c_char_p
    for function in (libpq.PQsetErrorVerbosity, libpq.PQconnectPoll, libpq.PQsocket, libpq.PQerrorMessage, libpq.PQfinish):
        function.argtypes = [ctypes.c_void_p, *([ctypes.c_int] if function is libpq.PQsetErrorVerbosity else [])]
    return libpq


def rejection(libpq: ctypes.CDLL, parameters: str) -> list[str]:
    """Returns the SQLSTATEs with which a server rejects a connection: one for each attempt, with and without TLS."""
    connection = libpq.PQconnectStart(parameters.encode())
    with contextlib.ExitStack() as stack:
        stack.callback(libpq.PQfinish, connection)
        libpq.PQsetErrorVerbosity(connection, PQERRORS_SQLSTATE)
        until, state = time.monotonic() + TIMEOUT_SECONDS, WRITING
        while state in (READING, WRITING):
            socket, left = libpq.PQsocket(connection), until - time.monotonic()
            if socket < 0 or left <= 0 or not any(select.select([socket] * (state == READING), [socket] * (state == WRITING), [], left)):
                return []
            state = libpq.PQconnectPoll(connection)
        return [] if state == OK else re.findall(r': +([0-9A-Z]{5})$', libpq.PQerrorMessage(connection).decode(errors='replace'), re.MULTILINE)


def quoted(value: str) -> str:
    """Quotes a value for a connection string."""
    return "'%s'" % str(value).replace('\\', '\\\\').replace("'", "\\'")
