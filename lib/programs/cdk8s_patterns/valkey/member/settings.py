"""Applies users, passwords and parameters to the running server and to Sentinel."""
import json
from typing import Optional

from .. import resp
from . import acl, files, own_limit
from .local import Local

LOGINS = files.RUN + 'logins.json'


class Settings:
    def __init__(self, local: Local) -> None:
        self.local, self.desired = local, local.desired
        self.stored: Optional[acl.Logins] = files.read_json(LOGINS)
        self.logins = self.stored or acl.Logins(accepts='', accepted={}, uses='', used={})

    def rotate(self, version: str, passwords: dict[str, str]) -> None:
        self.logins = acl.accept(self.stored, version, passwords)
        if acl.is_rotating(self.logins) and self.local.report['accepts'] == version:
            self.logins = acl.advance(self.logins, passwords, self.local.group().responding[1:])
        if self.logins != self.stored:
            files.write(LOGINS, json.dumps(self.logins))
            self.stored = self.logins

    def of_server(self) -> dict[str, resp.Word]:
        return self.local.server.settings(self.logins['used']['replication'], self.local.record.content['members'])

    def server_users(self) -> str:
        return acl.of_server(self.local.password, self.logins, self.desired.config['accounts'], self.desired.passwords)

    def sentinel_users(self) -> str:
        accounts = self.desired.config['accounts']
        return acl.of_sentinel(self.local.password, self.logins, accounts, self.desired.passwords)

    def apply(self, is_serving: bool) -> None:
        """A process that isn't running gets the same when it starts."""
        local, server, config = self.local, self.local.server, self.desired.config
        if local.report['sentinel']:
            local.sentinel.load_users(self.sentinel_users())
            local.sentinel.configure(self.logins['used']['sentinel'])
        if is_serving:
            for name, value in self.of_server().items():
                server.set(name, value)
            server.load_users(self.server_users())
            rejected, needs_restart = server.set_parameters(own_limit.capped(config['parameters'], local.ceiling))
            local.record.update(rejected=rejected)
            local.report.update(revision=config['revision'], needs_restart=needs_restart)
        local.report.update(accepts=self.logins['accepts'], uses=self.logins['uses'])
