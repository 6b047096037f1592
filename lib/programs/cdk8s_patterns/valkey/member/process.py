"""The server or Sentinel, which run in other containers. run.sh starts each when the agent has written its file."""
import contextlib
import re
from typing import Any, Iterable, Optional, Sequence

from ...common import logger
from ...engine.member.renewal import CERTIFICATES
from .. import resp
from . import acl, files

SERVER_PORT, SENTINEL_PORT = 6379, 26379
ALL_ADDRESSES = '* -::*'
CERTIFICATE_RELOAD_SECONDS = 30

Line = Sequence[resp.Word]


class Process:
    def __init__(self, name: str, port: int, password: str) -> None:
        self.name, self.port, self.path = name, port, files.RUN + name
        self.client = resp.Client(self.path + '.sock', acl.AGENT, password)
        # what this agent has applied to the running process
        self.users: Optional[str] = None
        self.applied: dict[str, str] = {}

    def call(self, *words: resp.Word) -> Any:
        return self.client.call(*words)

    def info(self, *sections: str) -> dict[str, str]:
        """Returns no fields if the process doesn't respond."""
        try:
            return resp.info(self.call('INFO', *sections))
        except OSError:
            return {}

    def is_waiting(self) -> bool:
        # in this order, because run.sh removes the second file first
        return not files.exists(self.path + '.next') and files.exists(self.path + '.waiting')

    def start(self, lines: Iterable[Line], users: str, tls: bool) -> None:
        ports: list[Line] = [('port', self.port)] if not tls else [
            ('port', 0), ('tls-port', self.port), ('tls-replication', 'yes'), ('tls-auth-clients', 'no'),
            ('tls-cert-file', CERTIFICATES + '/tls.crt'), ('tls-key-file', CERTIFICATES + '/tls.key'),
            ('tls-ca-cert-file', CERTIFICATES + '/ca.crt'), ('tls-auto-reload-interval', CERTIFICATE_RELOAD_SECONDS)]
        common: list[Line] = [('unixsocket', self.path + '.sock'), ('aclfile', self.path + '.acl')]
        files.write(self.path + '.acl', users)
        self.users, self.applied = users, {}
        text = ''.join(' '.join(map(quote, line)) + '\n' for line in [*lines, *ports, *common])
        files.write(self.path + '.next', text)

    def restart(self, reason: str) -> None:
        logger.info('restarting the %s: %s' % (self.name, reason))
        with contextlib.suppress(OSError):  # there is no reply
            self.call('SHUTDOWN')

    def load_users(self, users: str) -> None:
        if users != self.users:
            files.write(self.path + '.acl', users)
            self.call('ACL', 'LOAD')
            # Sentinel keeps a connection whose login has failed, and never logs in again
            self.call('CLIENT', 'KILL', 'USER', 'default')
            self.users = users

    def set(self, name: str, value: resp.Word, command: Line = ('CONFIG', 'SET')) -> None:
        if self.applied.get(name) != str(value):
            self.call(*command, name, value)
            self.applied[name] = str(value)

    def disconnect(self, accounts: list[dict]) -> None:
        for account in accounts:
            with contextlib.suppress(resp.Error):  # an account without a Secret doesn't exist
                self.call('CLIENT', 'KILL', 'USER', account['name'])


def quote(word: resp.Word) -> str:
    """Returns a word in the syntax of valkey.conf."""
    text = str(word)
    if re.fullmatch(r'[\w./:-]+', text, re.ASCII):
        return text
    return '"%s"' % ''.join(chr(byte) if 32 <= byte < 127 and byte not in b'"\\' else '\\x%02x' % byte
                            for byte in text.encode())
