"""Runs SQL with the `mysql` client: through the socket for the local server, and through TCP for others. Both use TLS."""
import os
import re
import select
import subprocess
import time
from typing import Any, Callable, Mapping, Optional

SOCKET = '/run/mysqld/mysqld.sock'
USER, ROOT = 'actor', 'root'
# The error for a wrong password.
DENIED = 'ERROR 1045'
# The socket is missing, or nothing listens on it. A busy server causes other errors.
DOWN = re.compile(r'ERROR 2002 .*\((2|111)\)$')
LOGIN_SECONDS = 15
# In binary mode, the client interprets no backslash commands in the names of users' objects.
OPTIONS = ('--batch', '--raw', '--skip-column-names', '--unbuffered', '--binary-mode', '--default-character-set=utf8mb4')

# By environment variable.
Passwords = Mapping[str, str]


def command(host: Optional[str] = None, user: str = USER, connect_timeout: int = 2) -> list[str]:
    """`host`: a host name, or the path of a socket. By default, the member's own server."""
    host = host or SOCKET
    address = ['--protocol=socket', '--socket=' + host] if host.startswith('/') else ['--host=' + host]
    return ['mysql', '--no-defaults', *address, '--ssl-mode=REQUIRED', '--user=' + user, '--connect-timeout=%d' % connect_timeout, *OPTIONS]


def environment(user: str = USER, passwords: Passwords = os.environ) -> dict[str, str]:
    """Raises OSError if the password is unknown, as in a controller that started while the Secret was missing."""
    password = passwords.get(('superuser' if user == ROOT else user).upper() + '_PASSWORD')
    if password is None:
        raise OSError('the password of %s isn\'t known' % user)
    return dict(os.environ, MYSQL_PWD=password)


def run(text: str, host: Optional[str] = None, timeout: Optional[int] = 4, user: str = USER,
        passwords: Passwords = os.environ) -> str:
    """Runs statements, and returns their output. `timeout` can be None. Raises OSError with the server's error, in which passwords are redacted."""
    try:
        done = subprocess.run(command(host, user, (timeout or LOGIN_SECONDS) // 2), input=text, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              encoding='utf-8', errors='surrogateescape', timeout=timeout, env=environment(user, passwords))
    except subprocess.TimeoutExpired:
        raise OSError('no response within %s s' % timeout) from None
    if done.returncode != 0:
        raise OSError(redacted(done.stderr.strip(), passwords))
    return done.stdout.strip('\n')


class Session:
    """A persistent connection. A login for each of several checks a second would keep the server busy."""

    def __init__(self, start: Callable[[], list[str]] = command, user: str = USER,
                 passwords: Passwords = os.environ) -> None:
        self.start, self.user, self.passwords = start, user, passwords
        # the client with its pipes, or None
        self.process: Any = None

    def line(self, text: str, timeout: float = 4) -> str:
        """Returns the result of a query with one row. A login gets more time, because repeating it would add load to a busy node."""
        if self.process is None:
            timeout = max(timeout, LOGIN_SECONDS)
            self.process = subprocess.Popen(self.start(), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0,
                                            env=environment(self.user, self.passwords))
        try:
            self.process.stdin.write(text.encode() + b';\n')
            return self.read(time.monotonic() + timeout)
        except OSError:
            self.end()
            raise

    def read(self, until: float) -> str:
        found = b''
        while not found.endswith(b'\n'):
            if not select.select([self.process.stdout], [], [], max(until - time.monotonic(), 0))[0]:
                raise OSError('no response')
            piece = os.read(self.process.stdout.fileno(), 1 << 16)
            if not piece:
                raise OSError('the session ended')
            found += piece
        text = found.decode().strip('\n')
        if text.startswith('ERROR'):
            raise OSError(text)
        return text

    def end(self) -> None:
        if self.process is None:
            return
        self.process.kill()
        self.process.wait()
        self.process.stdin.close()
        self.process.stdout.close()
        self.process = None


def is_down(error: Exception) -> bool:
    return DOWN.match(str(error)) is not None


def redacted(text: str, passwords: Passwords = os.environ) -> str:
    for name, value in passwords.items():
        if name.endswith('_PASSWORD') and value:
            text = text.replace(value, '***')
    return text


def quoted(text: str) -> str:
    return "'%s'" % text.replace('\\', '\\\\').replace("'", "''")


def identifier(name: str) -> str:
    return '`%s`' % name.replace('`', '``')
