"""The desired state, `want`: the controller's JSON file, with the passwords from the Secrets of the clients."""
import functools
import hashlib
import json
from typing import Callable, Collection, Dict, Iterable, Iterator, List, Mapping, Optional, Tuple, cast

from ..password_rules import MIN_LENGTH, violation
from .state import Database, Login, Want

# More than the users that a cluster can declare within the size of a ConfigMap.
CACHED_HASHES = 8192


def declared(path: str, read: Callable) -> Want:
    """Returns the desired state. `read(name)` returns the entries of a Secret, or None.

    Each database and each user gets `password`, which is None if it is invalid, and `waits`, whether its Secret is unusable. `unfit` lists the
    problems of these Secrets. `digest` changes with everything that is provisioned, passwords included.
    """
    with open(path) as file:
        want = cast(Want, {'databases': [], 'secrets': [], **json.load(file), 'unfit': []})
    for database in want['databases']:
        database.setdefault('users', [])
    for user, login in logins(want):
        entries = read(login['secretName'])
        login['password'], problem, login['waits'] = check_secret(user, login, entries)
        if problem:
            want['unfit'].append(problem)
    want['digest'] = hashlib.sha256(json.dumps([want['databases'], want.get('pooler'), want.get('withoutTls')]).encode()).hexdigest()
    return want


def logins(want: Want) -> Iterator[Tuple[str, Login]]:
    """Yields the name and the declaration of each owner, each additional user, and the user of the pooler."""
    for database in want['databases']:
        yield database['owner'], database
        yield from ((user['name'], user) for user in database['users'])
    if 'pooler' in want:
        yield want['pooler']['name'], want['pooler']


def provisionable(want: Want) -> List[Database]:
    """Returns the databases, with their users, that don't wait for a Secret."""
    return [{**database, 'users': [user for user in database.get('users', []) if not user['waits']]}
            for database in want['databases'] if not database['waits']]


def lacks_database(want: Want, existing: Collection[str]) -> bool:
    """Whether a declared database was dropped, or isn't provisioned yet."""
    expected = {database['name'] for database in want['databases'] if not database['waits']}
    return bool(expected.difference(existing, want.get('imported', [])))


def lacks_password(want: Want, stored: Mapping[str, Optional[str]], matches: Callable[[str, str], bool]) -> bool:
    """Whether a declared user was dropped or got another password, as by the import of a dump. `stored` has the server's hashes by user."""
    return any(not is_hash_of(login['password'], stored.get(user) or '', matches)
               for user, login in logins({**want, 'databases': provisionable(want)}) if login['password'] is not None)


@functools.lru_cache(maxsize=CACHED_HASHES)
def is_hash_of(password: str, stored: str, matches: Callable[[str, str], bool]) -> bool:
    """Cached, because password hashes are slow by design."""
    return matches(password, stored)


def hosts(want: Want, names: Iterable[str]) -> Dict[str, str]:
    """Returns the DNS names of the declared members and of `names`, which can include members that a scale-down is removing."""
    _, _, domain = want['hosts'][0].partition('.')
    return {**dict(zip(want['members'], want['hosts'])), **{name: '%s.%s' % (name, domain) for name in names if name not in want['members']}}


def check_secret(user: str, login: Login, entries: Optional[Dict[str, bytes]]) -> Tuple[Optional[str], Optional[str], bool]:
    """Returns the password or None, the problem or None, and whether provisioning waits for the Secret."""
    secret = login['secretName']
    if entries is None:
        return None, 'the Secret %s doesn\'t exist: create it to provision %s' % (secret, login['name']), True
    username = entries.get('username', b'').decode(errors='replace')
    if username != user:
        return None, 'the Secret %s has the username %r, but %s is declared: nothing is changed until they match' % (secret, username, user), True
    invalid = violation(entries.get('password', b''), MIN_LENGTH)
    if invalid:
        return None, 'the password in the Secret %s %s: %s keeps the previous password' % (secret, invalid, user), False
    return str(entries['password'], 'utf-8'), None, False


def is_valid_password(value: bytes) -> bool:
    return violation(value, MIN_LENGTH) is None
