"""Loads a dump or a script in one transaction, which commits only after all of the input has arrived."""
import contextlib
import io
import os
import secrets
import subprocess
import sys
from typing import Any, Iterable

from . import emptied_tables
from .adaptation import Adaptation
from .extensions import MEMBERS, Extensions
from .formats import BUFFER_BYTES, InvalidDump, Unframed, sql_of
from .script import Script

PSQL = ['psql', '--no-psqlrc', '--no-password', '--quiet', '--no-align', '--tuples-only', '--set=ON_ERROR_STOP=1']
# The exit code of psql after an error of a statement. With any other, the connection may have ended after the commit.
STATEMENT_FAILED = 3
# The exit codes that the command knows.
LOADED, UNKNOWN, UNCHANGED = 0, 1, 3
UNCHECKED = "warning: the input doesn't end like a dump of pg_dump, so the load can't know that it is whole"
PROTECTED = """select nspname || '.' || relname
    from pg_extension, pg_class c join pg_namespace n on n.oid = relnamespace
    where c.oid = any (extconfig) and not has_table_privilege(c.oid, 'update')"""
BEGIN = b"""
    select set_config(name, '0', false) from pg_catalog.pg_settings
      where name in ('statement_timeout', 'transaction_timeout', 'idle_in_transaction_session_timeout');
    set client_min_messages = warning;
    begin isolation level read committed, read write;
"""
# The only line that psql prints.
PRINT_XID = b'select pg_catalog.pg_current_xact_id() as xid \\gset\n\\echo :xid\n'
# DROP OWNED would also remove the default privileges by which the declared users get the new tables. Extensions remain.
# A dump of this same database holds locks until it is read, so the wait has a limit.
EMPTY = b"""
    set search_path = '';
    set local lock_timeout = '10s';
    do $$ declare
      schemas oid[] := array(select oid from pg_namespace
        where nspname = 'public' or nspname !~ '^pg_' and pg_has_role(nspowner, 'usage'));
      statement text;
    begin
      foreach statement in array array(
        select format('drop %s if exists %s cascade', replace(o.type, 'statistics object', 'statistics'), o.identity)
        from pg_depend d, pg_identify_object(classid, objid, 0) o
        where refclassid = 'pg_namespace'::regclass and refobjid = any (schemas) and deptype = 'n'
          and classid <> 'pg_extension'::regclass and not exists (select from pg_depend part
            where (part.classid, part.objid, part.objsubid) = (d.classid, d.objid, 0) and part.deptype in ('e', 'i'))
        order by o.type <> 'table')
      loop execute statement; end loop;
      foreach statement in array array(select format('drop schema %I', nspname) from pg_namespace n
        where oid = any (schemas) and nspname <> 'public'
          and not exists (select from pg_depend where (refclassid, refobjid) = (n.tableoid, n.oid)))
      loop execute statement; end loop;
      perform lo_unlink(oid) from pg_largeobject_metadata where pg_has_role(lomowner, 'usage');
    end $$;
    set local lock_timeout = 0;
    reset search_path;
"""
# Without statistics, the first queries of the app get poor plans. The warnings are of tables that the owner lacks.
ANALYZE = b'set client_min_messages = error;\nanalyze;\n'


def main(settings: dict, stream: Any) -> int:
    """Returns the exit code."""
    # with a login of its own, a dump can't take back the rights of the superuser
    environment = {
        **{name: value for name, value in os.environ.items() if name in ('PATH', 'LD_LIBRARY_PATH', 'PGPORT')},
        'PGHOST': '127.0.0.1', 'PGSSLMODE': 'allow', 'PGAPPNAME': 'cdk8s-patterns load',
        'PGDATABASE': settings['database'], 'PGUSER': settings['owner'], 'PGPASSWORD': settings['password'],
    }
    try:
        protected, members = (rows_of(query, environment) for query in (PROTECTED, MEMBERS))
    except subprocess.CalledProcessError:
        return UNCHANGED
    is_in_place = settings['hasTables'] and not settings['replace']
    in_place = settings['database'].encode() if is_in_place else None
    adaptation = Adaptation(protected, Extensions(members), in_place, settings['stopsAt'])
    keeps_rows = 'emptied-tables' in settings['stopsAt']
    before, after = (emptied_tables.BEFORE, emptied_tables.AFTER) if keeps_rows else (b'', b'')
    psql: Any = subprocess.Popen([*PSQL, '--output=/dev/null'], env=environment, stdin=subprocess.PIPE,
                                 stdout=subprocess.PIPE, bufsize=BUFFER_BYTES)
    try:
        with sql_of(io.BufferedReader(Unframed(stream), BUFFER_BYTES)) as sql:
            first = BEGIN + PRINT_XID + restriction() + before + (EMPTY if settings['replace'] else b'')
            send(psql.stdin, first, adaptation.of(Script(sql)))
        psql.stdin.flush()
        write_marker(settings, digest=stream.readline(), xid=psql.stdout.readline())
    except (InvalidDump, BrokenPipeError) as error:
        # psql has printed its own error
        return report(UNCHANGED, *[str(error)] * isinstance(error, InvalidDump))
    else:
        with contextlib.suppress(BrokenPipeError):
            psql.stdin.write(after + (b'' if is_in_place else ANALYZE) + b'commit;\n')
            psql.stdin.close()
        code = psql.wait()
    finally:
        psql.kill()
        psql.wait()
        psql.stdout.close()
        with contextlib.suppress(BrokenPipeError):
            psql.stdin.close()
    if code != 0:
        return UNCHANGED if code == STATEMENT_FAILED else UNKNOWN
    left_out = sorted(filter(None, adaptation.left_out))
    notes = ['left out: ' + ', '.join(left_out)] if left_out else []
    return report(LOADED, *notes, *[] if adaptation.is_complete else [UNCHECKED])


def write_marker(settings: dict, digest: bytes, xid: bytes) -> None:
    """Records the transaction as the superuser, so that a repeated command can find out whether it has committed."""
    if not digest.endswith(b'\n'):
        raise InvalidDump('the input has not arrived whole')
    if not xid:
        raise BrokenPipeError()
    variables = {'db': settings['database'], 'digest': digest.decode().strip(), 'xid': xid.decode().strip()}
    command = [*PSQL, '--dbname=postgres', *('--set=%s=%s' % pair for pair in variables.items())]
    if subprocess.run(command, input=settings['writeMarker'].encode()).returncode != 0:
        raise InvalidDump('the server has not recorded the load')


def rows_of(query: str, environment: dict) -> list[bytes]:
    command = [*PSQL, '--command', 'set search_path = pg_catalog', '--command', query]
    return subprocess.check_output(command, env=environment, stdin=subprocess.DEVNULL).splitlines()


def send(pipe: Any, first: bytes, parts: Iterable[bytes]) -> None:
    """Nothing is locked before the dump has begun."""
    for part in parts:
        pipe.write(first + part if first else part)
        first = b''
    pipe.write(first)


def restriction() -> bytes:
    """Returns the command after which psql runs none of its own commands, if it has that."""
    commands = subprocess.run(['psql', '--help=commands'], capture_output=True, stdin=subprocess.DEVNULL).stdout
    return b'\\restrict %s\n' % secrets.token_hex().encode() if b'\\restrict' in commands else b''


def report(code: int, *messages: str) -> int:
    sys.stderr.writelines(message + '\n' for message in messages)
    return code
