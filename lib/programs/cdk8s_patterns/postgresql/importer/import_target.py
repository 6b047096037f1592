"""The staging database in this cluster. Its comment has the state of the attempt, so replicas and backups have it with the data."""
import hashlib
import json
from typing import Sequence

from .catalog.import_catalog import LOCALE
from .catalog.roles import DEFAULT_PRIVILEGES
from .import_decision import Staging, TargetState
from .import_session import NAME, Session, require

# Triggers and foreign keys have run in the source. The statements of a subscription have the password of the source.
SETTINGS = {
    'session_replication_role': 'replica', 'log_statement': 'none', 'log_min_error_statement': 'panic', 'log_min_duration_statement': '-1',
    'pg_stat_statements.track': 'none', 'pgaudit.log': 'none',
}
# The name of a WAL file begins with the timeline. A crash of one process restarts the checkpointer, but not the postmaster.
SERVER = """(select left(pg_walfile_name(pg_current_wal_lsn()), 8) || ' ' || backend_start
    from pg_stat_activity where backend_type = 'checkpointer')"""
ON_SAME_SERVER = require("select where %s = :'server'" % SERVER, 'the primary has changed')
OBSERVE = """
    select json_build_object('cluster', (select system_identifier::text from pg_control_system()), 'server', %s,
        'predecessors', array(select split_part(line, ' ', 2) from string_to_table(pg_read_file('upgraded-from', true), chr(10)) line),
        'exists', exists (select from pg_database where datname = :'database'),
        'is_closed', exists (select from pg_database where datname = :'database' and datconnlimit = 0),
        'is_imported', exists (select from pg_db_role_setting join pg_database on oid = setdatabase
          where datname = :'database' and 'cdk8s_patterns.imported=on' = any (setconfig)),
        'staging', (select coalesce(shobj_description(oid, 'pg_database')::json, json_build_object('attempt', datname))
          from pg_database where starts_with(datname, :'prefix') order by oid limit 1),
        'facts', json_build_object('major', current_setting('server_version_num')::int / 10000, 'locale', %s,
          'extensions', array(select name from pg_available_extensions)))
      from pg_database d where datname = 'template0'""" % (SERVER, LOCALE)
# The limit doesn't apply to superusers.
CREATE = r"""
    select format('create role %I login', :'owner') where not exists (select from pg_roles where rolname = :'owner') \gexec
    create database :"staging" owner :"owner" template template0 :locale connection limit 0;
    revoke connect, temporary on database :"staging" from public;
"""
# Without a password, none can log in. The controller finds its group roles by their comment.
ROLES = r"""
    select pg_advisory_lock(hashtext('cdk8s_import'));
    select format('create role %1$I %2$s; comment on role %1$I is %3$L', name, case when login then 'login' end, comment)
      from json_to_recordset(:'roles') r (name text, login boolean, comment text) where not exists (select from pg_roles where rolname = name) \gexec
"""
# REASSIGN OWNED rejects the role postgres, and would move other databases. Dependent objects move with their table or type.
# The identity of an aggregate lacks `*`, and that of a procedure is ambiguous without the modes of its arguments.
OWNED = {
    'pg_namespace': 'nspowner', 'pg_class': 'relowner', 'pg_type': 'typowner', 'pg_proc': 'proowner', 'pg_operator': 'oprowner',
    'pg_collation': 'collowner', 'pg_statistic_ext': 'stxowner', 'pg_ts_config': 'cfgowner', 'pg_ts_dict': 'dictowner',
    'pg_foreign_server': 'srvowner',
}
CHANGE_OWNER = r"""
    begin;
    select format('alter %%s %%s owner to %%I', replace(replace(type, ' object', ''), 'aggregate', 'routine'),
        coalesce((select format('%%s.%%I(%%s)', pronamespace::regnamespace, proname, pg_get_function_identity_arguments(oid))
          from pg_proc where oid = id and type = 'procedure'), identity), :'owner')
      from (%s) o (catalog, id, owner), pg_identify_object(catalog, id, 0)
      where pg_get_userbyid(owner) = :'former' and (id >= 16384 or identity = 'public') and type !~ 'index|toast|composite' and identity !~ '^pg_'
        and not exists (select from pg_depend where (classid, objid, objsubid) = (catalog, id, 0)
          and (deptype in ('e', 'i') or deptype = 'a' and type = 'sequence')) \gexec
    select format('alter default privileges for role %%I %%s %%s %%s %%s %%I %%s', :'owner', scope, action, privilege,
        case action when 'grant' then 'to' else 'from' end, case grantee when creator then :'owner' else grantee end,
        case when is_grantable then 'with grant option' end)
      from (%s) p where creator = :'former' \gexec
    commit;
    set synchronous_commit = off;
    select format('alter large object %%s owner to %%I', oid, :'owner')
      from pg_largeobject_metadata where pg_get_userbyid(lomowner) = :'former' \gexec
""" % (' union all '.join("select '%s'::regclass, oid, %s from %s" % (catalog, owner, catalog) for catalog, owner in OWNED.items()),
       DEFAULT_PRIVILEGES)
# Without its slot, a subscription is dropped without a connection to the source.
UNSUBSCRIBE = r"""
    select 'alter subscription cdk8s_import disable', 'alter subscription cdk8s_import set (slot_name = none)', 'drop subscription cdk8s_import'
      from pg_subscription join pg_database d on d.oid = subdbid where subname = 'cdk8s_import' and datname = current_database() \gexec
"""
OPEN = ON_SAME_SERVER + """
    select pg_terminate_backend(pid) from pg_stat_activity where datname = :'staging';
    begin;
    comment on database :"staging" is null;
    alter database :"staging" connection limit -1;
    alter database :"staging" set cdk8s_patterns.imported = on;
    alter database :"staging" rename to :"database";
    commit;
"""
CLOSE = """
    alter database :"database" connection limit 0;
    select pg_terminate_backend(pid) from pg_stat_activity where datname = :'database';
"""


class Target:
    def __init__(self, session: Session, database: str, owner: str, logins: Sequence[str], declares_locale: bool) -> None:
        """`logins`: the declared users of this database."""
        self.session, self.database, self.owner = session, database, owner
        self.logins, self.declares_locale = logins, declares_locale
        self.prefix = '%s_%s_' % (NAME, hashlib.sha256(database.encode()).hexdigest()[:8])
        # for import_findings.py, after the first observation
        self.facts: dict = {}

    def observe(self) -> TargetState:
        state = self.session.json(OBSERVE, database=self.database, prefix=self.prefix)
        self.facts = {**state.pop('facts'), 'declares_locale': self.declares_locale}
        return state

    def create(self, staging: str, original: dict) -> None:
        """Creates a database with the locale, the roles and the privileges of the original (import_catalog.DATABASE).

        A declared locale replaces the default of the source's server, but not one that was chosen for this database.
        """
        locale = '' if self.declares_locale and original['locale'] == original['server_locale'] else original['locale']
        try:
            self.session.sql(CREATE, staging=staging, owner=self.owner, locale=locale)
        except OSError as error:
            if 'locale' not in str(error):
                raise
            raise OSError('%s: use an image with the locale of the source, or accept that of this cluster with initdb.locale' % error) from None
        self.create_roles(staging, original)

    def create_roles(self, staging: str, original: dict) -> None:
        roles = [{key: role[key] for key in ('name', 'login', 'comment')} for role in original['roles']]
        self.session.sql(ROLES + '\n'.join(original['grants']), staging=staging, roles=json.dumps(roles))

    def successors(self, original: dict) -> dict[str, str]:
        """Returns the new owners. The views and functions of other superusers keep working as those of this cluster's superuser."""
        superusers = [role['name'] for role in original['roles'] if role['is_superuser'] and role['name'] not in (original['owner'], *self.logins)]
        pairs = [(original['owner'], self.owner), *((name, self.session.parameters()['user']) for name in superusers)]
        return {former: owner for former, owner in pairs if former != owner}

    def change_owners(self, staging: str, original: dict) -> None:
        for former, owner in self.successors(original).items():
            self.session.using(dbname=staging).sql(CHANGE_OWNER, None, former=former, owner=owner)

    def close(self) -> None:
        self.session.sql(CLOSE, database=self.database)

    def record(self, server: str, staging: Staging) -> None:
        """Fails after a failover, which may have lost a part of the recorded work."""
        self.session.sql(ON_SAME_SERVER + 'comment on database :"staging" is :\'state\'',
                         server=server, staging=staging['attempt'], state=json.dumps(staging))

    def unsubscribe(self, staging: str) -> None:
        """After an interrupted DROP DATABASE, a database accepts no connection."""
        if self.session.sql("select 1 from pg_subscription join pg_database d on d.oid = subdbid where datname = :'staging'", staging=staging):
            self.session.using(dbname=staging).sql(UNSUBSCRIBE)

    def drop(self, staging: str) -> None:
        self.session.sql('drop database if exists :"staging" with (force)', None, staging=staging)

    def open(self, server: str, staging: str) -> None:
        self.session.sql(OPEN, server=server, staging=staging, database=self.database)
