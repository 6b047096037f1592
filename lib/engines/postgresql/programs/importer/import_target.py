"""The staging database in this cluster. Its comment has the state of the attempt, so replicas and backups have it with the data."""
import hashlib
import json
import re

from import_catalog import LOCALE
from import_decision import Staging, TargetState
from import_session import NAME, Session, require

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
        'exists', exists (select from pg_database where datname = :'database'),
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
    create database :"staging" owner :"owner" template template0 connection limit 0;
    revoke connect, temporary on database :"staging" from public;
"""
# Without a password, none can log in. The controller finds its group roles by their comment.
ROLES = r"""
    select format('create role %1$I %2$s; comment on role %1$I is %3$L', name, case when login then 'login' end, comment)
      from json_to_recordset(:'roles') r (name text, login boolean, comment text) where not exists (select from pg_roles where rolname = name) \gexec
"""
# REASSIGN OWNED rejects the role postgres, and would move other databases. Dependent objects move with their table or type.
OWNED = {
    'pg_namespace': 'nspowner', 'pg_class': 'relowner', 'pg_type': 'typowner', 'pg_proc': 'proowner', 'pg_operator': 'oprowner',
    'pg_collation': 'collowner', 'pg_statistic_ext': 'stxowner', 'pg_ts_config': 'cfgowner', 'pg_ts_dict': 'dictowner',
}
CHANGE_OWNER = r"""
    begin;
    select format('alter %%s %%s owner to %%I', replace(type, 'statistics object', 'statistics'), identity, :'owner')
      from (%s) o (catalog, id, owner), pg_identify_object(catalog, id, 0)
      where pg_get_userbyid(owner) = :'former' and (id >= 16384 or identity = 'public') and type !~ 'index|toast|composite' and identity !~ '^pg_'
        and not exists (select from pg_depend where (classid, objid, objsubid) = (catalog, id, 0)
          and (deptype in ('e', 'i') or deptype = 'a' and type = 'sequence')) \gexec
    select format('alter default privileges for role %%I %%s grant %%s on %%s to %%s', :'owner',
        'in schema ' || nullif(defaclnamespace, 0)::regnamespace, privilege_type,
        '{"r": "tables", "S": "sequences", "f": "functions", "T": "types", "n": "schemas", "L": "large objects"}'::json ->> defaclobjtype::text,
        coalesce(nullif(grantee, 0)::regrole::text, 'public'))
      from pg_default_acl, aclexplode(defaclacl) where pg_get_userbyid(defaclrole) = :'former' and grantee <> defaclrole \gexec
    commit;
    set synchronous_commit = off;
    select format('alter large object %%s owner to %%I', oid, :'owner')
      from pg_largeobject_metadata where pg_get_userbyid(lomowner) = :'former' \gexec
""" % ' union all '.join("select '%s'::regclass, oid, %s from %s" % (catalog, owner, catalog) for catalog, owner in OWNED.items())
# The values of these settings are lists of names, which the catalog has with quotes.
LISTS = ('search_path', 'temp_tablespaces', 'session_preload_libraries', 'local_preload_libraries')
NOT_COPIED = re.compile(r'(default_transaction_read_only|default_tablespace|cdk8s_patterns\.\w+)=')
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


class Target:
    def __init__(self, session: Session, database: str, owner: str) -> None:
        self.session, self.database, self.owner = session, database, owner
        self.prefix = '%s_%s_' % (NAME, hashlib.sha256(database.encode()).hexdigest()[:8])
        # for import_findings.py, after the first observation
        self.facts: dict = {}

    def observe(self) -> TargetState:
        state = self.session.json(OBSERVE, database=self.database, prefix=self.prefix)
        self.facts = state.pop('facts')
        return state

    def create(self, staging: str) -> None:
        self.session.sql(CREATE, staging=staging, owner=self.owner)

    def prepare(self, staging: str, original: dict) -> None:
        """Gives the staging database the roles, privileges and settings of the original (import_catalog.DATABASE)."""
        self.session.sql(ROLES + '\n'.join(original['grants']), staging=staging, roles=json.dumps(original['roles']))
        for name, value in (one.split('=', 1) for one in original['settings'] if not NOT_COPIED.match(one)):
            text = 'alter database :"staging" set :"name" ' + ('from current' if name in LISTS else "= :'value'")
            self.session.sql(("select set_config(:'name', :'value', false);" if name in LISTS else '') + text,
                             staging=staging, name=name, value=value)

    def change_owner(self, staging: str, former: str) -> None:
        if former != self.owner:
            self.session.using(dbname=staging).sql(CHANGE_OWNER, None, former=former, owner=self.owner)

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
