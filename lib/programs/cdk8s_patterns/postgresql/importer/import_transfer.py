"""Copies the source into the staging database. Rows pass through pipes: only the schema is stored in the pod."""
import hashlib
import os
import pathlib
import re
import time

from .catalog import import_catalog
from .import_access import Access
from .import_comparison import Comparison
from .import_session import NAME, NETWORK, NEWER_SETTINGS, PSQL, Session, conninfo
from .import_settings import copy_settings
from .import_source import Source
from .import_target import Target

DUMP = ('pg_dump', '--encoding=UTF8', '--lock-wait-timeout=10s', '--no-publications', '--no-subscriptions', '--exclude-schema=' + NAME)
# In the list of pg_restore: the fence, and pg_cron, which can be created only in a database with its final name.
LEFT_OUT = re.compile(rb'\d+; \d+ \d+ (TRIGGER .* cdk8s_import |(EXTENSION -|COMMENT - EXTENSION) pg_cron )')
CRON = re.compile(rb'\d+; \d+ \d+ ([A-Z ]+|ACL - SCHEMA) cron ')
VIEW_DATA = re.compile(rb'\d+; \d+ \d+ MATERIALIZED VIEW DATA ')
# Only a superuser may own these, and those of the source are ordinary roles here.
OWNED_BY_SUPERUSER = re.compile(r'^ALTER (EVENT TRIGGER|FOREIGN DATA WRAPPER) .* OWNER TO .*;$', re.MULTILINE)
LOCALE_SETTINGS = ('lc_monetary', 'lc_numeric', 'lc_time')
# The import's own values of these settings would change the rows of a materialized view.
FORMATS = ('timezone', 'datestyle', 'intervalstyle', 'extra_float_digits', 'bytea_output', 'lc_monetary')
# Old rows may violate a constraint that is NOT VALID, which COPY would check.
DROP_UNVALIDATED = r"""
    select coalesce(string_agg(format('alter %s %s drop constraint %I;', kind, name, conname), ''), '') as drop_unvalidated,
        coalesce(string_agg(format('alter %1$s %2$s add constraint %3$I %4$s; comment on constraint %3$I on %5$s %2$s is %6$L;', kind, name, conname,
          pg_get_constraintdef(c.oid), nullif(kind, 'table'), obj_description(c.oid, 'pg_constraint')), ''), '') as add_unvalidated
      from pg_constraint c, lateral (select case conrelid when 0 then 'domain' else 'table' end as kind,
        case conrelid when 0 then contypid::regtype::text else conrelid::regclass::text end as name) o
      where not convalidated and contype in ('c', 'n') and coninhcount = 0 \gset
    :drop_unvalidated
"""
# These lines differ between dumps of the same schema.
VOLATILE = (b'-- Dumped ', b'\\restrict ', b'\\unrestrict ')
COLUMN_OPTIONS = re.compile(r'^(ALTER .* ALTER COLUMN .* SET )\((.*)\);$', re.MULTILINE)
# With synchronous commits, the source keeps each change until a failover can't lose it. Row-level security can apply to a table's owner.
SUBSCRIBE = """create subscription cdk8s_import connection :'connection' publication cdk8s_import with (create_slot = false, slot_name = :'slot',
    copy_data = false, synchronous_commit = on, streaming = on, run_as_owner = true %s)"""
RECONNECT = r"""
    select format('alter subscription cdk8s_import connection %L', :'connection') from pg_subscription
      where subslotname = :'slot' and subconninfo <> :'connection' \gexec
"""
# The kinds of statements that end a cut-over, or undo it. If they failed then, neither side would accept writes.
TRY_STATEMENTS = r"""
    select exists (select from pg_event_trigger where evtenabled <> 'D') as has_triggers \gset
    \if :has_triggers
      begin;
      create schema cdk8s_import_trial;
      create view cdk8s_import_trial.v as select;
      create function cdk8s_import_trial.f() returns trigger language plpgsql as 'begin end';
      create trigger t before insert on cdk8s_import_trial.v execute procedure cdk8s_import_trial.f();
      drop trigger t on cdk8s_import_trial.v;
      drop schema cdk8s_import_trial cascade;
      \if :follows
        create publication cdk8s_import_trial;
      \endif
      drop publication if exists cdk8s_import_trial;
      rollback;
    \endif
"""
# The short timeout of this library's members would disconnect a busy subscriber.
SENDER_OPTIONS = '-c wal_sender_timeout=60s -c role=none'
# A cut-over observes the servers after each of its steps, and runs statements for each table that take about as long.
OBSERVATIONS_IN_PAUSE = 12


class Transfer:
    def __init__(self, source: Source, target: Target, offline: bool, folder: str) -> None:
        self.source, self.target, self.offline = source, target, offline
        self.archive, self.list = os.path.join(folder, 'schema'), pathlib.Path(folder, 'list')
        # of the last dump of the schema
        self.entries: list[bytes] = []
        self.has_cron = False

    def staging(self, attempt: str) -> Session:
        return self.target.session.using(dbname=attempt)

    def rehearse(self) -> None:
        """Copies all but the rows into a temporary database, so that an import that can't succeed fails before it changes the source."""
        name = self.target.prefix.rstrip('_')
        self.target.drop(name)
        try:
            original = self.source.describe()
            self.target.create(name, original)
            self.dump_schema()
            self.restore_section(name, 'pre-data')
            self.complete_schema(name, original)
            self.check_copy(name, original)
        finally:
            self.target.drop(name)

    def copy(self, attempt: str, original: dict) -> tuple[str, int]:
        """Returns the digest of the schema, and the seconds for which a cut-over is expected to stop writes."""
        source, staging = self.source.session, self.staging(attempt)
        with self.source.snapshot(None if self.offline else attempt) as snapshot:
            schema = self.dump_schema('--snapshot=' + snapshot)
            self.restore_section(attempt, 'pre-data')
            excluded = ['--exclude-schema=cron'] if self.has_cron else []
            with staging.process(*PSQL, '--output=' + os.devnull) as psql:
                source.run(*DUMP, *excluded, '--section=data', '--snapshot=' + snapshot, stdout=psql.stdin)
        self.complete_schema(attempt, original)
        staging.sql('set lock_timeout = 0; analyze', None)
        if self.offline:
            return schema, 0
        seconds = self.expected_pause(attempt, schema)
        failover = ', failover = true' if self.source.synchronizes_slots() else ''
        staging.sql(SUBSCRIBE % failover, connection=self.connection(), slot=attempt)
        return schema, seconds

    def expected_pause(self, attempt: str, schema: str) -> int:
        """Does the work of the cut-over, for its duration and its errors."""
        began = time.monotonic()
        if self.dump_schema() == schema:
            self.copy_rest(attempt)
        Comparison(self.source, self.target).rehearse(attempt)
        for _ in range(OBSERVATIONS_IN_PAUSE):
            self.source.observe()
            self.target.observe()
        return max(round(time.monotonic() - began), 1)

    def restore_section(self, attempt: str, section: str) -> None:
        """Leaves materialized views empty: their refresh needs the privileges of their owners, and the settings of the database."""
        entries = [entry for entry in self.entries if not VIEW_DATA.match(entry)]
        staging = self.staging(attempt)
        script = self.restore(staging, entries, '--section=' + section, '--file=-', connects=False).decode()
        staging.sql(OWNED_BY_SUPERUSER.sub('', without_column_versions(script)), None)

    def complete_schema(self, attempt: str, original: dict) -> None:
        self.restore_section(attempt, 'post-data')
        self.target.change_owners(attempt, original)
        self.copy_access(attempt, original)

    def copy_access(self, attempt: str, original: dict) -> None:
        """Raises OSError if a declared user would see or be allowed something else than in the source."""
        self.target.create_roles(attempt, original)
        access = Access(self.source.session, self.staging(attempt), original, self.target.owner, self.target.logins)
        access.equalise()
        of_locale = LOCALE_SETTINGS if self.target.declares_locale else ()
        copy_settings(access, self.target.session, [*self.source.config.get('parameters', []), *of_locale])

    def check_copy(self, attempt: str, original: dict) -> None:
        """Raises OSError if the copy would answer differently, or if a cut-over could neither be finished nor undone."""
        source, staging = self.source.session, self.staging(attempt)
        Access(source, staging, original, self.target.owner, self.target.logins).compare(self.target.successors(original))
        try:
            for session in (source, staging):
                session.sql(TRY_STATEMENTS, follows=not self.offline)
        except OSError as error:
            raise OSError('a trial of the import\'s statements has failed (%s): disable the event trigger that rejects them' % error) from None

    def dump_schema(self, *options: str) -> str:
        """Stores the schema of the source, and returns its digest."""
        session = self.source.session
        session.run(*DUMP, '--format=custom', '--section=pre-data', '--section=post-data', '--file=' + self.archive, *options)
        entries = session.run('pg_restore', '--list', self.archive, connects=False).splitlines()
        self.has_cron = any(b' EXTENSION - pg_cron ' in entry for entry in entries)
        self.entries = [entry for entry in entries if not LEFT_OUT.match(entry) and not (self.has_cron and CRON.match(entry))]
        lines = self.restore(session, self.entries, '--file=-', connects=False).splitlines()
        return hashlib.sha256(b'\n'.join(line for line in lines if not line.startswith(VOLATILE))).hexdigest()[:16]

    def restore(self, session: Session, entries: list[bytes], *options: str, connects: bool = True) -> bytes:
        self.list.write_bytes(b'\n'.join(entries) + b'\n')
        return session.run('pg_restore', '--exit-on-error', '--no-tablespaces', '--use-list=%s' % self.list, *options, self.archive,
                           connects=connects)

    def connection(self) -> str:
        """Returns the connection string of the subscription. The primary gets the CA as a temporary file, so that no member has to restart."""
        parameters = {**NETWORK, **self.source.session.parameters(), 'options': SENDER_OPTIONS}
        if parameters.get('sslrootcert', 'system') != 'system':
            certificates = re.findall(r'-----BEGIN [A-Z ]+-----[\w\s+/=]+-----END [A-Z ]+-----', pathlib.Path(parameters['sslrootcert']).read_text())
            parameters['sslrootcert'] = '/tmp/%sca.crt' % self.target.prefix
            self.target.session.sql("copy (select string_to_table('%s', E'\\n')) to :'file'" % '\n'.join(certificates),
                                    file=parameters['sslrootcert'])
        return conninfo(parameters)

    def reconnect(self, attempt: str) -> None:
        """Passes on a changed password, and gives a new primary the CA."""
        self.staging(attempt).sql(RECONNECT, connection=self.connection(), slot=attempt)

    def copy_rest(self, attempt: str) -> None:
        """Copies what logical replication leaves out. It needs the fence, and a current dump of the schema."""
        source, staging = self.source.session, self.staging(attempt)
        if not self.offline:
            self.copy_tables(staging, [table for table in source.json(import_catalog.TABLES) if not table['is_followed']])
        views = [entry for entry in self.entries if VIEW_DATA.match(entry)]
        if views:
            self.restore(staging.without(*FORMATS), views)
        staging.sql('begin; %s commit;' % source.sql(import_catalog.SEQUENCES, None), None)

    def copy_tables(self, staging: Session, tables: list[dict]) -> None:
        """TRUNCATE rejects a table that a foreign key refers to. After a failure of the source, the target gets no COMMIT."""
        script = NEWER_SETTINGS
        for table in tables:
            name, columns, condition = table['name'], table['columns'] or '', table['condition']
            empty = 'delete from' if condition or table['is_referenced'] else 'truncate'
            load = 'lock only %s in exclusive mode; %s only %s %s; copy %s %s from stdin;' % (
                name, empty, name, condition, name, columns and '(%s)' % columns)
            script += "select '%s'; copy (select %s from only %s %s) to stdout; select '\\.';\n" % (load.replace("'", "''"), columns, name, condition)
        if tables:
            with staging.process(*PSQL) as psql:
                psql.stdin.write((NEWER_SETTINGS + 'begin;' + DROP_UNVALIDATED).encode())
                with self.source.session.process(*PSQL, stdout=psql.stdin) as reader:
                    reader.communicate((script + "select ':add_unvalidated commit;';").encode())

    def reset_keys(self, attempt: str) -> None:
        self.staging(attempt).sql('begin; %s commit;' % self.source.key_resets())


def without_column_versions(script: str) -> str:
    """PostgreSQL 17.12 gives each column the internal option `pg_attver`. pg_dump of an earlier release, such as 18.6, prints it, and its server
    rejects it."""
    def statement(match: re.Match) -> str:
        options = [option for option in match[2].split(', ') if not option.startswith('pg_attver=')]
        return '%s(%s);' % (match[1], ', '.join(options)) if options else ''
    return COLUMN_OPTIONS.sub(statement, script)
