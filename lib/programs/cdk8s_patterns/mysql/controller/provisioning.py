"""Reconciles the declared databases and users. Runs no statement if they are as declared.

What was declared for a user is recorded in its attributes (information_schema.user_attributes). Only privileges and limits of that record are
ever taken away, so those that were set manually stay. No user or database is dropped: a user that is no longer declared is locked.
"""
import json
import secrets
from typing import Callable, Iterator

from ...engine.controller.state import Database, Login
from ..sql import identifier, quoted
from .password_hash import matches, verifier

ATTRIBUTE = 'cdk8s-patterns'
EVERY_DATABASE = '*'
# The column of each privilege in mysql.db and in mysql.user.
DATABASE_COLUMNS = {
    **{name: name.replace(' ', '_') for name in (
        'select', 'insert', 'update', 'delete', 'create', 'drop', 'references', 'index', 'alter', 'lock tables', 'create view', 'show view',
        'create routine', 'alter routine', 'execute', 'event', 'trigger')},
    'create temporary tables': 'create_tmp_table',
}
GLOBAL_COLUMNS = {'replication slave': 'repl_slave', 'replication client': 'repl_client'}
PRIVILEGES = {
    'owner': set(DATABASE_COLUMNS),
    'read-write': {'select', 'show view', 'insert', 'update', 'delete', 'execute', 'lock tables', 'create temporary tables'},
    # no EXECUTE: a routine writes with the privileges of its definer
    'read-only': {'select', 'show view'},
    # LOCK TABLES for the initial snapshot
    'replication': {'select', 'show view', 'lock tables', *GLOBAL_COLUMNS},
}


def granted(columns: dict[str, str]) -> str:
    """Returns the SQL expression that lists the privileges of a row."""
    return "concat_ws(',', %s)" % ', '.join("if(%s_priv = 'Y', '%s', null)" % (column, name) for name, column in columns.items())


FOUND = """
select json_object(
  'databases', (select json_arrayagg(schema_name) from information_schema.schemata),
  'verifiers', json_objectagg(user, hex(authentication_string)),
  'limits', json_objectagg(user, max_user_connections),
  'records', json_objectagg(user, user_attributes->'$.metadata."%s"'),
  'grants', (select json_arrayagg(entry) from (select json_array(db, user, %s) entry from mysql.db where host = '%%'
                                               union all select json_array('*', user, %s) from mysql.user where host = '%%') entries)
) from mysql.user where host = '%%'""" % (ATTRIBUTE, granted(DATABASE_COLUMNS), granted(GLOBAL_COLUMNS))


def provision(sql: Callable[[str], str], databases: list[Database], declared: list[Database]) -> None:
    """`sql(text)` runs statements, and returns their output. `declared` also has the parts that wait for a Secret."""
    found = json.loads(sql(FOUND))
    todo = [*lock_removed(declared, found), *statements(databases, found)]
    if todo:
        sql(''.join(statement + ';\n' for statement in todo))


def statements(databases: list[Database], found: dict) -> list[str]:
    """Returns the statements to run. `found` is the result of FOUND."""
    todo: list[str] = []
    for database in databases:
        owner: Database = {**database, 'name': database['owner'], 'privileges': 'owner'}
        todo += login(owner, found)
        if database['name'] not in found['databases']:
            todo.append('create database if not exists ' + identifier(database['name']))
        todo += access(owner, database['name'], found, databases)
    # after all owners: during an upgrade, the provisioner of an old primary can't grant replication privileges yet
    for database in databases:
        for user in database.get('users', []):
            todo += [*login(user, found), *access(user, database['name'], found, [])]
    return todo


def lock_removed(declared: list[Database], found: dict) -> Iterator[str]:
    """Locks each user with a record that is no longer declared, once, so that a manual ACCOUNT UNLOCK lasts."""
    names = {one['owner'] for one in declared} | {user['name'] for one in declared for user in one.get('users', [])}
    databases = {one['name'] for one in declared}
    for name, record in sorted(found['records'].items()):
        if not record or name in names or record.get('locked'):
            continue
        # a previous owner stays open, for apps that haven't read the new name yet; an older record lacks `owns`
        if not (record.get('owns', record['privileges'] == 'owner') and record['database'] in databases):
            yield 'alter user %s account lock %s' % (account(name), recording({'locked': True}))


def login(user: Login, found: dict) -> Iterator[str]:
    """Creates a user, or changes its password. If the declared password is invalid (None), a new user gets a random one."""
    name, password = user['name'], user['password']
    if name not in found['verifiers']:
        yield 'create user %s %s' % (account(name), identified(password or secrets.token_urlsafe()))
    elif password is not None and not matches(password, bytes.fromhex(found['verifiers'][name] or '')):
        yield 'alter user %s %s' % (account(name), identified(password))
    if (found['records'].get(name) or {}).get('locked'):
        yield 'alter user %s account unlock %s' % (account(name), recording({'locked': None}))


def access(user: Login, database: str, found: dict, owned: list[Database]) -> Iterator[str]:
    """Sets the privileges and the connection limit of a user. `owned`: the databases that it may have owned without a record."""
    name = user['name']
    declared = {'database': database, 'privileges': user['privileges'], 'connectionLimit': user.get('connectionLimit', 0),
                'owns': 'owner' in user}
    recorded = found['records'].get(name)
    wanted = grants(database, user['privileges'])
    held = {(pattern, privilege) for pattern, holder, privileges in found['grants'] if holder == name for privilege in privileges.split(',')}
    if recorded:
        previous = grants(recorded['database'], recorded['privileges'])
    else:
        # an owner from before there were records, which now gets another database
        candidates = [grants(other['name'], 'owner') for other in owned if not wanted & held]
        previous = set().union(*(candidate for candidate in candidates if candidate <= held))
    if wanted - held:
        yield from ('grant %s to %s' % (clause, account(name)) for clause in clauses(wanted))
    yield from ('revoke %s from %s' % (clause, account(name)) for clause in clauses((previous & held) - wanted))
    limit = declared['connectionLimit']
    if (limit or recorded and recorded['connectionLimit']) and limit != found['limits'].get(name):
        yield 'alter user %s with max_user_connections %d' % (account(name), limit)
    if recorded != declared:
        yield 'alter user %s %s' % (account(name), recording(declared))


def recording(fields: dict) -> str:
    """Returns the clause that merges fields into the record of a user. None removes a field."""
    return 'attribute ' + quoted(json.dumps({ATTRIBUTE: fields}))


def grants(database: str, privileges: str) -> set[tuple[str, str]]:
    """Returns pairs of a database pattern and a privilege. In a pattern, '_' is a wildcard."""
    return {(EVERY_DATABASE if name in GLOBAL_COLUMNS else database.replace('_', '\\_'), name) for name in PRIVILEGES[privileges]}


def clauses(pairs: set[tuple[str, str]]) -> Iterator[str]:
    """Yields `privileges on database` for each database."""
    for pattern in sorted({pattern for pattern, _ in pairs}):
        names = {name for other, name in pairs if other == pattern}
        yield '%s on %s.*' % ('all privileges' if names == PRIVILEGES['owner'] else ', '.join(sorted(names)),
                              pattern if pattern == EVERY_DATABASE else identifier(pattern))


def identified(password: str) -> str:
    return 'identified with caching_sha2_password as 0x' + verifier(password).hex()


def account(user: str) -> str:
    return '%s@%s' % (quoted(user), quoted('%'))
