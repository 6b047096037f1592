"""The users of the server and of Sentinel, and the rotation of system passwords. ACLs aren't replicated.

Sentinel takes a member that rejects its password for dead. So a member accepts a new password at once, logs in with it
when all members accept it, and rejects the previous password when no member logs in with it.
"""
import hashlib
from typing import Optional, TypedDict

from ..member_status import Status

AGENT = 'agent'
EVERYTHING = '~* &* +@all'
# https://valkey.io/topics/acl/#acl-rules-for-sentinel-and-replicas
SERVER_RULES = {
    'backup': '+sync +psync +replconf +info +ping +role +dbsize +select',
    'replication': '+psync +replconf +ping',
    'sentinel': '&__sentinel__:hello +multi +exec +slaveof +replicaof +failover +ping +subscribe +publish +role +info '
                '+config|rewrite +client|setname +client|kill +client|pause +client|unpause +script|kill',
}
# What clients need to find the primary and its replicas.
DISCOVERY = ' '.join([
    '&* +@connection -@dangerous +role +info +subscribe +psubscribe +unsubscribe +punsubscribe',
    *('+sentinel|' + command for command in (
        'get-master-addr-by-name', 'get-primary-addr-by-name', 'master', 'masters', 'primary', 'primaries', 'slaves',
        'replicas', 'sentinels', 'myid'))])


class Logins(TypedDict):
    # the version of the Secret whose passwords are accepted, and all accepted passwords of each system user
    accepts: str
    accepted: dict[str, list[str]]
    # the version and the passwords with which this member logs in
    uses: str
    used: dict[str, str]


def accept(logins: Optional[Logins], version: str, passwords: dict[str, str]) -> Logins:
    if logins is None:
        logins = Logins(accepts=version, accepted={}, uses=version, used=passwords)
    accepted = {user: sorted({*logins['accepted'].get(user, []), password}) for user, password in passwords.items()}
    return Logins(accepts=version, accepted=accepted, used=logins['used'],
                  uses=version if logins['used'] == passwords else logins['uses'])


def is_rotating(logins: Logins) -> bool:
    return any(len(passwords) > 1 for passwords in logins['accepted'].values())


def advance(logins: Logins, passwords: dict[str, str], peers: list[Status]) -> Logins:
    """Returns the next phase. A member that doesn't respond reads the Secret when it returns."""
    version = logins['accepts']
    if logins['uses'] != version:
        is_accepted = all(peer['accepts'] in (version, None) for peer in peers)
        return {**logins, 'uses': version, 'used': passwords} if is_accepted else logins
    is_unused = all(peer['uses'] in (version, None) for peer in peers)
    return accept(None, version, passwords) if is_unused else logins


def of_server(agent: str, logins: Logins, accounts: list[dict], passwords: dict[str, str]) -> str:
    users = [(user, logins['accepted'][user], rules) for user, rules in SERVER_RULES.items()]
    users += [(one['name'], [passwords[one['name']]], one['rules']) for one in accounts if one['name'] in passwords]
    return render(agent, users)


def of_sentinel(agent: str, logins: Logins, accounts: list[dict], passwords: dict[str, str]) -> str:
    users = [(one['name'], [passwords[one['name']]], DISCOVERY) for one in accounts if one['name'] in passwords]
    return render(agent, [('sentinel', logins['accepted']['sentinel'], EVERYTHING), *users])


def render(agent: str, users: list[tuple[str, list[str], str]]) -> str:
    """Without a line for `default`, the server would accept every client.

    That user can log in only if it is an account. It always needs all keys and write commands: the server replays the
    append-only file with its permissions, and would drop every transaction and the writes of every script.
    """
    lines = ['user %s on %s %s' % (name, ' '.join(map(hashed, passwords)), rules)
             for name, passwords, rules in [(AGENT, [agent], EVERYTHING), *users]]
    if all(name != 'default' for name, _, _ in users):
        lines.insert(0, 'user default off resetpass ' + EVERYTHING)
    return '\n'.join([*lines, ''])


def hashed(password: str) -> str:
    return '#' + hashlib.sha256(password.encode()).hexdigest()
