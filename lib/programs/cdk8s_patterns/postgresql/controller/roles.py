"""Login roles and their privileges.

Declared privileges belong to a group role for each database and level, such as `shop:read-only`. A changed declaration only changes a membership,
so privileges that were granted to the user manually are preserved.
"""
import hashlib

from ...engine.controller.state import Database, Login
from .. import password_hash
from ..psql import Sql

# Leaves room for the level within PostgreSQL's 63 bytes.
MAX_PREFIX = 51
# Privileges on tables and on sequences. A replication user reads the initial snapshot.
PRIVILEGES = {
    'read-only': ('select', 'select'), 'replication': ('select', 'select'), 'read-write': ('select, insert, update, delete', 'select, usage')}

# A role setting `cdk8s_patterns.*` marks an attribute as declared, so that it is reset when the prop is removed, and otherwise left alone.
LOGIN = r"""
    begin;
    select format('create role %I login', :'login') where not exists (select from pg_roles where rolname = :'login') \gexec
    select format('alter role %I login', rolname) from pg_roles
      where rolname = :'login' and 'cdk8s_patterns.login=locked' = any (rolconfig) \gexec
    select format('alter role %I set cdk8s_patterns.login = declared', rolname) from pg_roles
      where rolname = :'login' and ('cdk8s_patterns.login=declared' = any (rolconfig)) is not true \gexec
    select format('alter role %1$I %2$s; alter role %1$I set cdk8s_patterns.%3$s to %4$s', rolname,
        case value when '' then undo else clause || value end, marker, case value when '' then 'default' else 'declared' end)
      from pg_roles, (values
        ('connection_limit', :'connection_limit', 'connection limit ', 'connection limit -1'),
        ('search_path', :'search_path', 'set search_path = ', 'reset search_path'),
        ('replication', :'replication', '', 'noreplication')) attribute (marker, value, clause, undo)
      where rolname = :'login' and (value <> '' or format('cdk8s_patterns.%s=declared', marker) = any (rolconfig)) \gexec
    select format('revoke %I from %I', g.rolname, :'login'),
        (select string_agg(format('alter role %I in database %I reset role', :'login', datname), ';')
          from pg_database where pg_has_role(g.oid, datdba, 'member'))
      from pg_auth_members join pg_roles g on g.oid = roleid
      where pg_get_userbyid(member) = :'login' and g.rolname <> :'group' and shobj_description(g.oid, 'pg_authid') = :'comment' \gexec
    commit;
"""
COMMENT = 'privileges managed by cdk8s-patterns'
# A role is locked once, so a manual ALTER ROLE ... LOGIN lasts. The previous owner of a declared database stays open,
# for apps that haven't read the new name yet: it acts as the owner, and isn't in a managed group.
LOCK_REMOVED = r"""
    select format('alter role %1$I nologin; alter role %1$I set cdk8s_patterns.login = locked', rolname) from pg_roles r
      where 'cdk8s_patterns.login=declared' = any (rolconfig) and rolname <> all (string_to_array(:'declared', ','))
        and (exists (select from pg_auth_members
            where member = r.oid and shobj_description(roleid, 'pg_authid') = :'comment')
          or not exists (select from pg_database
            where datname = any (string_to_array(:'databases', ',')) and pg_has_role(r.oid, datdba, 'member'))) \gexec
"""
# A previous owner that joins a group loses the access that it kept after the change of the owner.
JOIN = r"""
    begin;
    select format('create role %1$I; comment on role %1$I is %2$L', :'group', :'comment')
      where not exists (select from pg_roles where rolname = :'group') \gexec
    select format('revoke %s from %I', roleid::regrole, :'group') from pg_auth_members
      where pg_get_userbyid(member) = :'group' and :'level' = 'owner' and pg_get_userbyid(roleid) <> :'owner' \gexec
    grant connect on database :"database" to :"group";
    select not pg_has_role(:'login', :'group', 'member') as joins \gset
    \if :joins
      revoke :"owner" from :"login";
      alter role :"login" in database :"database" reset role;
      grant :"group" to :"login";
    \endif
"""
# Sessions act as the owner, so that the objects that they create belong to it and get its default privileges.
AS_OWNER = r"""
    grant :"owner" to :"group";
    alter role :"login" in database :"database" set role :'owner';
    commit;
"""
# Existing objects are granted once, so that a manual REVOKE lasts. Default privileges cover the objects that the owner creates later.
# The members' short `wal_sender_timeout` would disconnect a busy logical consumer, so it gets PostgreSQL's default.
GRANT = r"""
    select not exists (select from pg_default_acl, aclexplode(defaclacl)
      where pg_get_userbyid(defaclrole) = :'owner' and pg_get_userbyid(grantee) = :'group') as first \gset
    \if :first
      alter default privileges for role :"owner" grant usage on schemas to :"group";
      alter default privileges for role :"owner" grant :tables on tables to :"group";
      alter default privileges for role :"owner" grant :sequences on sequences to :"group";
      select format('grant usage on schema %I to %I', nspname, :'group') from pg_namespace where pg_has_role(:'owner', nspowner, 'usage') \gexec
      select format('grant %s on %s to %I', case relkind when 'S' then :'sequences' else :'tables' end, oid::regclass, :'group') from pg_class
        where pg_get_userbyid(relowner) = :'owner' and relkind in ('r', 'p', 'v', 'm', 'f', 'S') and relpersistence <> 't' \gexec
      select format('grant temporary on database %I to %I', :'database', :'group') where :'level' = 'read-write' \gexec
    \endif
    select format('alter role %I set wal_sender_timeout = %L', :'login', '60s') where :'joins' and :'level' = 'replication' \gexec
    commit;
"""


def provision_login(sql: Sql, name: str, declared: Login, group: str = '') -> None:
    """Creates a role with its declared attributes, and removes it from all managed groups except `group`. An invalid password is None."""
    sql(LOGIN, {
        'LOGIN': name, 'GROUP': group, 'COMMENT': COMMENT, 'CONNECTION_LIMIT': str(declared.get('connectionLimit', '')),
        'SEARCH_PATH': ', '.join('"%s"' % schema.replace('"', '""') for schema in declared.get('searchPath', [])),
        'REPLICATION': 'replication' if declared.get('privileges') == 'replication' else '',
    })
    if declared['password'] is not None:
        password_hash.set_password(sql, name, declared['password'])


def provision_user(sql: Sql, database: Database, user: Login) -> None:
    level = user['privileges']
    group = group_name(database['name'], level)
    provision_login(sql, user['name'], user, group)
    tables, sequences = PRIVILEGES.get(level, ('', ''))
    sql(JOIN + (AS_OWNER if level == 'owner' else GRANT), {
        'LOGIN': user['name'], 'GROUP': group, 'COMMENT': COMMENT, 'LEVEL': level, 'DATABASE': database['name'], 'OWNER': database['owner'],
        'TABLES': tables, 'SEQUENCES': sequences}, database['name'])


def lock_removed(sql: Sql, declared: list[str], databases: list[str]) -> None:
    """Locks the roles that were declared, and no longer are. Their objects, privileges and open sessions remain."""
    sql(LOCK_REMOVED, {'DECLARED': ','.join(declared), 'DATABASES': ','.join(databases), 'COMMENT': COMMENT})


def group_name(database: str, level: str) -> str:
    if len(database) > MAX_PREFIX:
        database = '%s~%s' % (database[:MAX_PREFIX - 9], hashlib.sha256(database.encode()).hexdigest()[:8])
    return '%s:%s' % (database, level)
