"""Runs SQL as the superuser through psql, which every image has."""
import os
import subprocess
from typing import Callable, Optional

from ..common import authority

# sql(text, variables, database) returns the output.
Sql = Callable[..., str]

TIMEOUT_SECONDS = 60
# Overrides the defaults of the server and of the database, which its owner controls. With another search path, the superuser could run a user's
# functions. A lock that an application holds must not stall the controller. A statement that outlasts the timeout still finishes.
OPTIONS = ('-c search_path=pg_catalog -c role=postgres -c default_transaction_read_only=off -c default_transaction_isolation=read\\ committed '
           '-c statement_timeout=0 -c lock_timeout=5s -c client_min_messages=error -c client_connection_check_interval=0')


def environment() -> dict[str, str]:
    verification = {'PG' + name.upper(): value for name, value in authority.libpq_parameters().items()}
    password = os.environ.get('PATRONI_SUPERUSER_PASSWORD', '')
    return {**os.environ, **verification, 'PGPASSWORD': password, 'PGOPTIONS': OPTIONS, 'PGCLIENTENCODING': 'UTF8'}


def run(program: str, connection: str, text: str, variables: Optional[dict[str, str]] = None) -> str:
    """Returns the output, or raises OSError with the server's message. The variable NAME is :'name' in the SQL, and never on a command line."""
    variables = variables or {}
    script = ''.join('\\getenv %s %s\n' % (name.lower(), name) for name in variables) + text
    try:
        done = subprocess.run([program, '-X', '-A', '-t', '-q', '-w', '-v', 'ON_ERROR_STOP=1', connection], input=script,
                              env={**environment(), **variables}, capture_output=True, encoding='utf-8', errors='replace',
                              timeout=TIMEOUT_SECONDS)
    except subprocess.TimeoutExpired:
        raise OSError('psql timed out after %d s' % TIMEOUT_SECONDS) from None
    if done.returncode != 0:
        raise OSError(' '.join(done.stderr.split()))
    return done.stdout
