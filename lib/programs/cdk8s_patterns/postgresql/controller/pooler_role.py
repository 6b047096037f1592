"""The role with which PgBouncer looks up the SCRAM verifiers of clients (`auth_query`), so that it needs none of their passwords."""
from ...engine.controller.state import Login
from ..psql import Sql
from . import roles

# System users can't log in through the pooler. The role's heartbeat (follow.sh) is exempt from the timeouts and the logging of apps.
# The function's body is a string: the server dumps `begin atomic` with this signature as invalid SQL, which stops pg_upgrade.
LOOKUP = r"""
    begin;
    alter role _pooler login;
    select format('alter role _pooler set %I = %L', name, boot_val) from pg_settings where name in ('idle_session_timeout',
      'log_duration', 'log_min_duration_statement', 'log_statement', 'statement_timeout', 'transaction_timeout') \gexec
    grant connect on database postgres to _pooler;
    create schema if not exists _pooler;
    grant usage on schema _pooler to _pooler;
    select format('create or replace function _pooler.verifier(text) returns table (name text, verifier text)
      language sql stable security definer set search_path = pg_catalog, pg_temp as %L',
      format('select rolname::text, rolpassword from pg_authid where rolname = $1 and rolname <> %L and rolcanlogin
        and not rolsuper and not rolreplication and coalesce(rolvaliduntil > now(), true)', :'rewinder')) \gexec
    revoke all on function _pooler.verifier from public;
    grant execute on function _pooler.verifier to _pooler;
    commit;
"""
# The Secret of a removed pooler remains.
DISABLE = r"""
    select 'alter role _pooler nologin' from pg_roles where rolname = '_pooler' and rolcanlogin \gexec
    select 'drop function _pooler.verifier' where to_regprocedure('_pooler.verifier(text)') is not null \gexec
"""


def provision(sql: Sql, login: Login, rewinder: str) -> None:
    if not login['waits']:
        roles.provision_login(sql, login['name'], login)
        sql(LOOKUP, {'REWINDER': rewinder})
