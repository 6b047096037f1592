"""What the import changes in the source. It needs the privileges of the owners, and no superuser."""
import contextlib
import json
import time
from typing import ContextManager, Optional

from . import import_findings
from .catalog.import_catalog import DATABASE, FACTS, RELATIONS, USABLE_KEYS
from .import_decision import CATCH_UP_SECONDS, Claim, SourceState
from .import_session import Session, require
from .import_settings import left_behind
from .import_target import Target

OLDEST = 10
POLL_SECONDS = 0.1
LOCK = "select pg_advisory_xact_lock(hashtext('cdk8s_import')) \\gset\n"
# The claim is the comment of the schema. A table would break the subscribers of all tables, and the dumps of users that may not read it.
CLAIM_VIEW = """
    create view cdk8s_import.claim as select c.* from pg_namespace n, json_to_record(obj_description(n.oid, 'pg_namespace')::json)
        c (attempt text, name text, cluster text, stopped_at timestamptz, fence numeric, sealed boolean, was_read_only boolean, keyed oid[])
      where nspname = 'cdk8s_import';
    grant usage on schema cdk8s_import to public;
    grant select on cdk8s_import.claim to public;
"""


def update_claim(fields: str, condition: str = 'true') -> str:
    """`fields`: names and values, as for jsonb_build_object()."""
    return r"""select 'comment on schema cdk8s_import is ' || quote_literal(to_jsonb(c) || jsonb_build_object(%s))
      from cdk8s_import.claim c where %s \gexec
    """ % (fields, condition)


# The state of an import in the format of 3786d1e9 has the claim in a table.
MIGRATE = 'begin;' + LOCK + 'lock cdk8s_import.claim;' + update_claim('') + 'drop table cdk8s_import.claim;' + CLAIM_VIEW + 'commit;'
OBSERVE = require("select where current_setting('server_version_num')::int >= %d0000" % OLDEST,
                  'the source is older than PostgreSQL %d: copy it with pg_dump' % OLDEST) + r"""
    select exists (select from pg_namespace where nspname = 'cdk8s_import') as is_claimed,
      exists (select from pg_tables where schemaname = 'cdk8s_import') as has_table \gset
    \if :has_table
      %s
    \endif
    \if :is_claimed
      select to_json(c) from (select attempt, name, cluster, extract(epoch from now() - stopped_at) as stopped_seconds, fence, sealed
        from cdk8s_import.claim) c;
    \else
      select 'null';
    \endif
""" % MIGRATE + FACTS
# An event trigger may log the import's own statements in a table.
CLAIM = """
    begin;
    create schema cdk8s_import;
    comment on schema cdk8s_import is :'claim';
""" + CLAIM_VIEW + """
    create function cdk8s_import.reject() returns trigger language plpgsql as $$ begin
      if pg_catalog.current_setting('application_name') = 'cdk8s_import' then return null; end if;
      raise read_only_sql_transaction using message = 'this database is read-only, because it is imported into ' || tg_argv[0];
    end $$;
    commit;
"""
# Includes the slots of earlier attempts, which a former primary may have. A subscriber reconnects at once.
UNPUBLISH = r"""
    drop publication if exists cdk8s_import;
    set statement_timeout = '10s';
    do $$ declare slot record; begin loop
      select * into slot from pg_replication_slots where slot_name ~ '^cdk8s_import_' and database = current_database();
      exit when not found;
      begin perform pg_drop_replication_slot(slot.slot_name);
      exception when object_in_use then perform pg_terminate_backend(slot.active_pid), pg_sleep(0.02); end;
    end loop; end $$;
"""
# A setting of the database applies only to new sessions. Those that the user may not terminate are stopped by the triggers.
DISCONNECT = """
    do $$ declare other int; begin
      for other in select pid from pg_stat_activity where datname = current_database() and application_name <> 'cdk8s_import'
          and coalesce(backend_type, 'client backend') = 'client backend' loop
        begin perform pg_terminate_backend(other); exception when insufficient_privilege then null; end;
      end loop;
    end $$;
"""


def with_claim(condition: str = 'true') -> str:
    """Begins a transaction that fails if another process has sealed, released or changed the claim."""
    return 'begin;' + LOCK + require("select from cdk8s_import.claim where attempt = :'attempt' and not sealed and %s" % condition,
                                     'the state of the import has changed')


# Runs each `statement` of a query in its own transaction. Clients queue behind one that waits for a lock, so it soon gives up.
IF_UNLOCKED = r"""
    select format('do %%L', format('begin set local lock_timeout = 200; for i in 1..%d loop
        begin %%s; return; exception when lock_not_available then perform pg_sleep(0.2); end; end loop; end', statement)) from (%s) s \gexec
"""
# The claim lists the tables first. Another publication's subscribers may rely on the present identity.
SET_KEYS = with_claim() + RELATIONS + update_claim("""'keyed', keyed || array(select oid from (%s) k where relreplident = 'd' and oid not in (
    select format('%%I.%%I', schemaname, tablename)::regclass from pg_publication_tables))""" % USABLE_KEYS) + 'commit;' + RELATIONS + (
    IF_UNLOCKED % (3, 'select statement from (%s) k join cdk8s_import.claim on oid = any (keyed)' % USABLE_KEYS))
KEY_RESETS = """select format('alter table %s replica identity default', oid::regclass) as statement
    from pg_class join cdk8s_import.claim on oid = any (keyed) where relreplident = 'i'"""
PUBLISH = with_claim() + RELATIONS + r"""
    select 'create publication cdk8s_import' || coalesce(' for table ' || string_agg('only ' || name, ', '), '') from tables where is_followed \gexec
    commit;
"""
BARRIER = with_claim() + "select pg_current_wal_insert_lsn() - '0/0';" + update_claim('') + 'commit;'
HAS_CONFIRMED = "select confirmed_flush_lsn - '0/0' >= :position from pg_replication_slots where slot_name = :'slot' and active"
STOP_SESSIONS = with_claim() + update_claim("""'stopped_at', now(), 'was_read_only', exists (
        select from pg_db_role_setting join pg_database d on d.oid = setdatabase, unnest(setconfig) setting
          where datname = current_database() and setrole = 0 and setting ~* '^default_transaction_read_only=(on|t|y|1)')
""", 'stopped_at is null') + """
    alter database :"DBNAME" set default_transaction_read_only = on;
    commit;
""" + DISCONNECT
# Some drivers override the default with BEGIN READ WRITE. The creation of a trigger also waits for the transactions that have written to its table.
FENCE = with_claim('stopped_at is not null and fence is null') + RELATIONS + r"""
    select string_agg(format('create trigger cdk8s_import before insert or update or delete or truncate on %1$s
        execute procedure cdk8s_import.reject(%2$L); alter table only %1$s enable always trigger cdk8s_import', name, :'name'), ';')
      from relations where relkind in ('r', 'p') and not of_extension \gexec
""" + update_claim("'fence', pg_current_wal_insert_lsn() - '0/0'") + 'commit;'
SEAL = with_claim("fence = :'fence'") + update_claim("'sealed', true") + 'commit;'
# The first disconnection ends the queries that DROP TRIGGER would wait for, and the second one the sessions that are still read-only.
RESUME = with_claim() + DISCONNECT + r"""
    select string_agg(format('drop trigger cdk8s_import on %s', tgrelid::regclass), ';') from pg_trigger where tgname = 'cdk8s_import' \gexec
    select format('alter database %I reset default_transaction_read_only', current_database()) from cdk8s_import.claim where not was_read_only \gexec
""" + update_claim("'fence', null") + 'commit;' + DISCONNECT + with_claim('fence is null') + update_claim("'stopped_at', null") + 'commit;'
RELEASE = with_claim('stopped_at is null') + 'drop schema cdk8s_import cascade; commit;'


class Source:
    def __init__(self, session: Session, target: Target, config: dict) -> None:
        self.session, self.target, self.config = session, target, config
        self.major = 0
        # read once, for a note
        self.settings: Optional[list[str]] = None

    def observe(self) -> SourceState:
        claim, facts = map(json.loads, self.session.sql(OBSERVE).split('\n', 1))
        slot, offline, target = facts['slots'].get(claim and claim['attempt']), self.config['offline'], self.target.facts
        self.major = facts['major']
        if self.settings is None and target:
            with contextlib.suppress(OSError):  # the source has to be observed while the target is down
                self.settings = left_behind(self.session, self.target.session, self.config.get('parameters', []))
        facts['settings'] = self.settings
        return {
            'identity': facts['identity'], 'position': facts['position'], 'claim': claim, 'slot': slot, 'is_published': facts['is_published'],
            'blockers': list(import_findings.blockers(facts, target, offline, slot is not None)) if target else [],
            'notes': list(import_findings.notes(facts, target, offline, self.target.owner, self.config['logins'])) if target else [],
        }

    def describe(self) -> dict:
        return self.session.json(DATABASE, timeout=None, logins=json.dumps(self.target.logins))

    def claim(self, attempt: str, name: str, cluster: str) -> None:
        self.session.sql(CLAIM, claim=json.dumps({'attempt': attempt, 'name': name, 'cluster': cluster, 'sealed': False}))

    def synchronizes_slots(self) -> bool:
        return self.session.sql("select current_setting('sync_replication_slots', true)") == 'on'

    def snapshot(self, slot: Optional[str]) -> ContextManager[str]:
        """Returns a snapshot for pg_dump. With `slot`, it creates the publication, and the slot that has exactly the later changes."""
        if not slot:
            return self.session.snapshot()
        self.session.sql(SET_KEYS, None, attempt=slot)
        self.session.sql(PUBLISH, attempt=slot)
        options = "(SNAPSHOT 'export', FAILOVER)" if self.synchronizes_slots() else 'EXPORT_SNAPSHOT'
        # it waits for the running transactions, and blocks none
        command = 'set lock_timeout = 0;\nCREATE_REPLICATION_SLOT %s LOGICAL pgoutput %s;' % (slot, options)
        return self.session.using(replication='database').snapshot(command)

    def barrier(self, attempt: str) -> int:
        """Commits a transaction, which flushes all earlier ones and waits for the standbys. Returns a WAL position after those."""
        return int(self.session.sql(BARRIER, attempt=attempt))

    def wait_for_copy(self, attempt: str) -> bool:
        """Returns whether the subscriber has confirmed all that is committed now, without a disconnection or a long lag."""
        position, deadline = self.barrier(attempt), time.monotonic() + CATCH_UP_SECONDS
        while (answer := self.session.sql(HAS_CONFIRMED, slot=attempt, position=position)) == 'f' and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
        return answer == 't'

    def unpublish(self) -> None:
        self.session.sql(UNPUBLISH)

    def key_resets(self) -> str:
        """Returns the statements that undo the import's changes of replica identities."""
        return self.session.sql("select statement || ';' from (%s) s" % KEY_RESETS)

    def reset_keys(self) -> None:
        """A table that is locked keeps its index as its identity, which has no effect without a publication."""
        self.session.sql(IF_UNLOCKED % (1, KEY_RESETS), None)

    def stop_sessions(self, claim: Claim) -> None:
        self.session.sql(STOP_SESSIONS, attempt=claim['attempt'])

    def fence(self, claim: Claim) -> None:
        self.session.sql(FENCE, attempt=claim['attempt'], name=claim['name'])

    def seal(self, claim: Claim) -> None:
        self.session.sql(SEAL, attempt=claim['attempt'], fence=claim['fence'])

    def resume(self, claim: Claim) -> None:
        if claim['stopped_seconds'] is not None:
            self.session.sql(RESUME, attempt=claim['attempt'])

    def release(self, claim: Claim) -> None:
        self.reset_keys()
        self.session.sql(RELEASE, attempt=claim['attempt'])
