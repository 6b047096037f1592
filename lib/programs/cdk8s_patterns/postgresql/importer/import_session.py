"""Runs psql, pg_dump and pg_restore on the source or the target. No password is on a command line."""
import contextlib
import json
import os
import re
import subprocess
import tempfile
from typing import Any, Callable, Iterable, Iterator, Optional

# The name of the schema, the triggers, the publication and the subscription, and the beginning of those of slots and staging databases.
NAME = 'cdk8s_import'
# For statements whose duration doesn't depend on the size of the data.
TIMEOUT_SECONDS = 30
# Ends a connection to a lost node within half a minute.
NETWORK = {'connect_timeout': '5', 'keepalives_idle': '10', 'keepalives_interval': '5', 'keepalives_count': '3'}
# Overrides the defaults of the server, the database and the user. Both servers print a value alike, and row-level security hides no row.
SETTINGS = {
    'search_path': 'pg_catalog', 'role': 'none', 'default_transaction_read_only': 'off', 'default_transaction_isolation': 'read\\ committed',
    'statement_timeout': '0', 'idle_in_transaction_session_timeout': '0', 'lock_timeout': '5s', 'synchronous_commit': 'on',
    'client_min_messages': 'error', 'standard_conforming_strings': 'on', 'row_security': 'off', 'timezone': 'GMT', 'datestyle': 'ISO',
    'intervalstyle': 'postgres', 'extra_float_digits': '3', 'bytea_output': 'hex', 'lc_monetary': 'C', 'xmloption': 'content',
}
# A server rejects a connection with a setting that it doesn't know.
NEWER_SETTINGS = r"""select count(set_config(name, '0', false)) from pg_settings
    where name in ('transaction_timeout', 'idle_session_timeout', 'jit') \gset
"""
# The details of an error can have the values of a row, which don't belong in an Event.
PSQL = ('psql', '-XAtq', '--set=ON_ERROR_STOP=1', '--set=VERBOSITY=terse')
EXPORT_SNAPSHOT = "begin isolation level repeatable read; select '', '', pg_export_snapshot();"
MAX_ERROR_LENGTH = 500
ERROR = re.compile(r'(\S+: )?(error|ERROR|FATAL|PANIC): ')


class Session:
    def __init__(self, programs: str, parameters: Callable[[], dict[str, str]], settings: Optional[dict[str, str]] = None) -> None:
        """`parameters` returns those of libpq. It is called for each connection, because a password can change."""
        self.programs, self.parameters, self.settings = programs, parameters, {**SETTINGS, **(settings or {})}

    def using(self, **parameters: str) -> 'Session':
        return Session(self.programs, lambda: {**self.parameters(), **parameters}, self.settings)

    def without(self, *names: str) -> 'Session':
        """Returns a session that gets these settings from the server."""
        session = self.using()
        session.settings = {name: value for name, value in self.settings.items() if name not in names}
        return session

    def sql(self, text: str, timeout: Optional[float] = TIMEOUT_SECONDS, **variables: Any) -> str:
        """Returns the output, or raises OSError with the server's message. The variable `name` is :'name' in the text."""
        script = NEWER_SETTINGS + ''.join('\\getenv %s import_%s\n' % (name, name) for name in variables) + text
        environment = {'import_' + name: str(value) for name, value in variables.items()}
        with self.process(*PSQL, environment=environment) as psql:
            try:
                output, _ = psql.communicate(script.encode(), timeout)
            except subprocess.TimeoutExpired:
                raise OSError('no response within %s s' % timeout) from None
        return output.decode().strip()

    def json(self, text: str, **variables: Any) -> Any:
        return json.loads(self.sql(text, **variables) or 'null')

    def run(self, *command: str, **options: Any) -> bytes:
        with self.process(*command, **options) as process:
            return process.communicate()[0]

    @contextlib.contextmanager
    def snapshot(self, command: str = EXPORT_SNAPSHOT) -> Iterator[str]:
        """Yields the name of a snapshot for other sessions, which the command prints in its third column."""
        with self.process(*PSQL) as psql:
            psql.stdin.write((NEWER_SETTINGS + command + '\n').encode())
            _, _, name, *_ = psql.stdout.readline().decode().strip().split('|')
            yield name

    @contextlib.contextmanager
    def process(self, program: str, *arguments: str, connects: bool = True, stdout: Any = subprocess.PIPE,
                environment: Optional[dict[str, str]] = None) -> Iterator[Any]:
        """Waits for the program at the end, and raises OSError if it has failed. An exception kills it."""
        parameters = {**NETWORK, 'application_name': NAME, 'target_session_attrs': 'primary', **self.parameters()}
        options = ' '.join('-c %s=%s' % setting for setting in self.settings.items())
        env = {**os.environ, **(environment or {}), 'PGPASSWORD': parameters.pop('password'), 'PGOPTIONS': options, 'PGCLIENTENCODING': 'UTF8'}
        command = [os.path.join(self.programs, program), *arguments, *(['-w', '-d', conninfo(parameters)] if connects else [])]
        with tempfile.TemporaryFile() as errors:
            with subprocess.Popen(command, env=env, stdin=subprocess.PIPE, stdout=stdout, stderr=errors, bufsize=0) as process:
                try:
                    yield process
                except BaseException:
                    process.kill()
                    # its own error is the cause of a broken pipe
                    if not os.fstat(errors.fileno()).st_size:
                        raise
                    process.wait()
                    process.returncode = 1
            if process.returncode != 0:
                errors.seek(0)
                message = first_error(line.decode(errors='replace') for line in errors)
                raise OSError(message or '%s has ended with the status %d' % (program, process.returncode))


def first_error(lines: Iterable[str]) -> str:
    """Returns a program's messages from its first error on, or else their end. Any number of warnings can precede an error."""
    text, has_error = '', False
    for line in lines:
        if not has_error and ERROR.match(line):
            text, has_error = '', True
        text = ' '.join((text + ' ' + line).split())
        text = text[:MAX_ERROR_LENGTH] if has_error else text[-MAX_ERROR_LENGTH:]
    return text


def conninfo(parameters: dict[str, str]) -> str:
    return ' '.join("%s='%s'" % (name, value.replace('\\', '\\\\').replace("'", "\\'")) for name, value in parameters.items())


def literal(text: str) -> str:
    """For texts that are too long for a variable."""
    return "'%s'" % text.replace("'", "''")


def require(query: str, message: str) -> str:
    """Returns a statement that fails unless the query has a row."""
    return "with found as (%s) select $x$do 'begin raise $$%s$$; end'$x$ where not exists (select from found) \\gexec\n" % (query, message)
