"""What the server and Sentinel have in common: the configuration file, users, and connections through Services."""
from __future__ import annotations

import functools
import hashlib
from typing import TYPE_CHECKING, Any

from cdk8s_patterns.valkey.member import files

if TYPE_CHECKING:
    from simulation.models.valkey.member_pod import MemberPod


class Daemon:
    # `server` or `sentinel`
    KIND: str

    def __init__(self, owner: MemberPod, text: str) -> None:
        self.owner, self.model, self.world, self.name = owner, owner.model, owner.world, owner.name
        self.lines = [line.replace('"', '').split() for line in text.splitlines()]
        self.is_alive, self.is_frozen, self.listens = True, False, True
        self.users = self.read_users()

    def read_users(self) -> dict[str, list[str]]:
        lines = self.owner.files[files.RUN + self.KIND + '.acl'].splitlines()
        return {words[1]: words[2:] for words in map(str.split, lines)}

    def accepts(self, user: str, password: str) -> bool:
        return digest(password) in self.users.get(user, ())

    def hears(self, other: Daemon) -> bool:
        """Whether an open connection gets replies."""
        return other.is_alive and not other.is_frozen and (other.name == self.name or self.world.connected(self.name, other.name))

    def connect(self, address: str, kind: str, user: str, password: str) -> Any:
        """Returns the process behind a new connection, or None."""
        owner = self.model.reach(self.owner, address)
        other = owner and owner.daemons.get(kind)
        return other if other and other.listens and self.hears(other) and other.accepts(user, password) else None

    def execute(self, command: str, *words: str) -> Any:
        if command == 'ACL':
            self.users = self.read_users()
        elif command == 'SHUTDOWN':
            self.owner.end(self.KIND, clean=True)
            raise ConnectionError('the server has closed the connection')
        else:
            self.world.violate('model', 'unknown command: %s %s' % (command, ' '.join(words)))

    def exit(self, clean: bool) -> None:
        self.is_alive = False


@functools.lru_cache(maxsize=256)
def digest(password: str) -> str:
    return '#' + hashlib.sha256(password.encode()).hexdigest()
