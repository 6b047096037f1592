"""Creates the declared databases, users and extensions. The SQL is idempotent, and drops nothing that isn't declared."""
import contextlib
from typing import Iterator

from ...engine.controller.state import Database
from ..psql import Sql
from . import logical_slots, pooler_role, roles
from .cluster_state import Want

# An import creates its database when it is complete. Until then, only the logins are provisioned.
EXISTS = "select 1 from pg_database where datname = :'database'"
# Some apps first connect to `postgres`, to look for their own database. They can create no schema or table there.
DATABASE = r"""
    select format('create database %I owner %I', :'database', :'owner')
      where not exists (select from pg_database where datname = :'database') \gexec
    select format('revoke connect, temporary on database %I from public', datname)
      from pg_database where datname = :'database' and datacl is null \gexec
    grant connect on database postgres to :"owner";
"""
# A new owner gets the objects of the previous owner. REASSIGN OWNED also moves that role's other databases, so these are moved back. The previous
# owner keeps its access, for apps that haven't read the new name yet, unless it is now declared with other privileges.
CHANGE_OWNER = r"""
    select pg_get_userbyid(datdba) as former from pg_database where datname = :'database' \gset
    select :'former' not in (:'owner', 'postgres') as changed, :'former' <> all (string_to_array(:'declared', ',')) as undeclared \gset
    \if :changed
      begin;
      select coalesce(string_agg(format('alter database %I owner to %I', datname, :'former'), ';'), '') as move_back
        from pg_database where pg_get_userbyid(datdba) = :'former' and datname <> :'database' \gset
      reassign owned by :"former" to :"owner";
      select :'move_back' \gexec
      select format('update cron.job set username = %L where username = %L and database = current_database()', :'owner', :'former')
        from pg_extension where extname = 'pg_cron' \gexec
      revoke :"former" from :"owner";
      alter role :"owner" in database :"database" reset role;
      \if :undeclared
        grant :"owner" to :"former";
        alter role :"former" in database :"database" set role :'owner';
      \endif
      commit;
    \endif
    select format('alter database %I owner to %I', :'database', :'owner') where :'former' = 'postgres' \gexec
"""
# PostgreSQL's own databases are closed to PUBLIC, once. Slot synchronisation connects to `postgres` as the replication user.
SYSTEM = r"""
    select format('revoke connect, temporary on database %1$I from public; grant connect on database %1$I to pg_monitor', datname)
      from pg_database where datname in ('postgres', 'template1')
      and not exists (select from aclexplode(datacl) where grantee = :'rewinder'::regrole) \gexec
    grant connect on database postgres, template1 to :"rewinder";
    grant connect on database postgres to :"replicator";
    grant pg_use_reserved_connections to :"rewinder", :"replicator";
"""
# Parameters that are meant for apps, and would break Patroni or pg_rewind: a standby rejects serializable transactions, for example.
EXEMPT_SYSTEM_USERS = r"""
    select format('alter role %I set %I = %L', role, name, boot_val) from pg_settings, unnest(array['postgres', :'rewinder', :'replicator']) role
      where name = any (string_to_array(:'parameters', ',')) and name in ('default_transaction_isolation', 'default_transaction_read_only',
        'idle_session_timeout', 'statement_timeout', 'transaction_timeout') \gexec
"""
EXTENSION = r"""
    select format('create schema %I authorization %I', :'schema', :'owner')
      where :'schema' <> '' and not exists (select from pg_namespace where nspname = :'schema') \gexec
    select format('set local search_path = public; create extension %I', :'extension')
        || coalesce(' schema ' || quote_ident(nullif(:'schema', '')), '') || coalesce(' version ' || quote_literal(nullif(:'version', '')), '')
        || ' cascade'
      where not exists (select from pg_extension where extname = :'extension') \gexec
    select format('alter extension %I update to %L', extname, :'version')
      from pg_extension where extname = :'extension' and :'version' not in ('', extversion) \gexec
    select format('alter extension %I set schema %I', extname, :'schema')
      from pg_extension join pg_namespace n on n.oid = extnamespace where extname = :'extension' and :'schema' not in ('', nspname) \gexec
    select format('grant usage on schema cron to %I', :'owner') where :'extension' = 'pg_cron' \gexec
"""
# The members of a restored cluster become ready when this setting is gone (restore_watch.py).
END_RESTORE = r"""
    select 'alter role postgres reset cdk8s_patterns.restored' from pg_db_role_setting
      where 'cdk8s_patterns.restored=on' = any (setconfig) \gexec
"""


def provision(sql: Sql, databases: list[Database], want: Want) -> None:
    """Provisions `databases`, the part of `want` whose Secrets exist. A failure doesn't stop the other parts: OSError reports all at the end."""
    errors = []

    @contextlib.contextmanager
    def part(name: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            errors.append('%s: %s' % (name, error))

    with part('system users'):
        sql(SYSTEM + EXEMPT_SYSTEM_USERS + ('' if 'pooler' in want else pooler_role.DISABLE),
            {'REWINDER': want['rewinder'], 'REPLICATOR': want['replicator'], 'PARAMETERS': ','.join(want['parameters'])})
    if 'pooler' in want:
        with part('the pooler'):
            pooler_role.provision(sql, want['pooler'], want['rewinder'])
    declared = [name for database in want['databases'] for name in (database['owner'], *(user['name'] for user in database['users']))]
    for database in databases:
        name = database['name']
        variables = {'DATABASE': name, 'OWNER': database['owner'], 'DECLARED': ','.join(declared)}
        with part('database ' + name):
            roles.provision_login(sql, database['owner'], database)
            if name in want.get('imported', []) and not sql(EXISTS, variables).strip():
                for user in database['users']:
                    roles.provision_login(sql, user['name'], user)
                continue
            sql(DATABASE, variables)
            sql(CHANGE_OWNER, variables, name)
            for extension in (one for one in want['extensions'] if name in one['databases']):
                with part('extension %s in %s' % (extension['name'], name)):
                    sql(EXTENSION, {**variables, 'EXTENSION': extension['name'], 'SCHEMA': extension.get('schema', ''),
                                    'VERSION': extension.get('version', '')}, name)
            for slot in (one for one in want['logicalSlots'] if one['database'] == name):
                with part('slot ' + slot['name']):
                    logical_slots.create_publication(sql, slot)
            for user in database['users']:
                with part('user ' + user['name']):
                    roles.provision_user(sql, database, user)
    with part('removed users'):
        pooler = [want['pooler']['name']] if 'pooler' in want else []
        roles.lock_removed(sql, declared + pooler, [database['name'] for database in want['databases']])
    with part('the end of the restore'):
        sql(END_RESTORE, {})
    if errors:
        raise OSError('; '.join(errors))
