"""Remembers, in the staging database, which tables have been compared, and the keys of the rows that have changed since."""
import collections
import json
import secrets
from typing import NamedTuple, Optional

from .import_session import Session, literal, require
from .import_target import SERVER

# Of one round. It bounds the memory of the pod, and what is left for the pause.
MAX_KEYS = 50_000
# Each table has its own transaction, because a transaction can hold only some thousand locks.
MANY_TRANSACTIONS = 'set lock_timeout = 0; set synchronous_commit = off;\n'
SUBSCRIPTION = "from pg_subscription s join pg_database d on d.oid = subdbid where subname = 'cdk8s_import' and datname = current_database()"
CREATE = MANY_TRANSACTIONS + 'begin;' + require('select ' + SUBSCRIPTION, 'the subscription has ended') + """
    create schema if not exists cdk8s_import;
    create table if not exists cdk8s_import.compared (name text primary key, stamp text);
    create table if not exists cdk8s_import.changed (id bigserial primary key, name text, key text[], round text);
    commit;
"""
# It fires for the subscription, and for any other session. The source has to read a key as it is meant here.
TRIGGER = """
    begin;
    create or replace function cdk8s_import.changed_{oid}() returns trigger language plpgsql security definer set search_path from current
      set datestyle from current set intervalstyle from current set extra_float_digits from current set lc_monetary from current as {body};
    create or replace trigger cdk8s_import after insert or update or delete on {name} for each row execute function cdk8s_import.changed_{oid}();
    alter table only {name} enable always trigger cdk8s_import;
    commit;
"""
BODY = """begin
    insert into cdk8s_import.changed (name, key)
      select {name}, array[{old}] where tg_op <> 'INSERT' union select {name}, array[{new}] where tg_op <> 'DELETE';
    return null; end"""
# Rows can change without the trigger, or fail to arrive: by a failover, a rewrite, a disabled trigger, or a skipped transaction.
STAMPS = """
    select coalesce(json_object_agg(tgrelid::regclass, concat_ws(' ', %s, relfilenode, relnatts, t.xmin, (select s.xmin %s))), '{}')
      from pg_trigger t join pg_class c on c.oid = tgrelid where tgname = 'cdk8s_import' and tgenabled = 'A'""" % (SERVER, SUBSCRIPTION)
BEGIN_ROUND = """
    with taken as (update cdk8s_import.changed set round = :'round' where id in (select id from cdk8s_import.changed order by id limit :most)
      returning name, key)
    select json_build_object('keys', array(select json_build_array(name, key) from taken),
      'last', (select coalesce(max(id), 0) from cdk8s_import.changed))"""
COMPARED = "select coalesce(json_object_agg(name, stamp), '{}') from cdk8s_import.compared"
LATER = 'select to_json(array(select json_build_array(name, key) from cdk8s_import.changed where id > :last limit :most))'
END_ROUND = """
    with equal (name, stamp) as (select * from json_each_text(%s)),
      noted as (insert into cdk8s_import.compared select * from equal on conflict (name) do update set stamp = excluded.stamp)
    delete from cdk8s_import.changed where id <= :last and round = :'round' and name <> all (array(select json_array_elements_text(%s)));
    select count(*) from (select from cdk8s_import.changed limit :most) remaining"""
DROP = MANY_TRANSACTIONS + r"""
    select format('drop function %s cascade', oid::regprocedure) from pg_proc where pronamespace = to_regnamespace('cdk8s_import') \gexec
    drop schema if exists cdk8s_import cascade;
"""
# By table. A key has the text of each of its columns.
Keys = dict[str, list[list[str]]]


class Round(NamedTuple):
    name: str
    # the oldest changes, which this round compares
    keys: Keys
    # the number of the newest change at its beginning
    last: int


class Changes:
    def __init__(self, session: Session) -> None:
        self.session = session

    def stamps(self) -> dict[str, str]:
        """Returns a text for each tracked table. While it stays the same, all changes of the table are noted."""
        return self.session.json(STAMPS)

    def outdated(self, stamps: dict[str, str]) -> set[str]:
        """Returns the tables that haven't been compared with these stamps."""
        compared = self.session.json(COMPARED) if stamps else {}
        return {name for name, stamp in stamps.items() if compared.get(name) != stamp}

    def track(self, tables: list[dict]) -> None:
        tracked = self.stamps()
        triggers = [trigger_of(table) for table in tables if table['name'] not in tracked]
        if triggers:
            self.session.sql(CREATE + ''.join(triggers), None)

    def begin_round(self) -> Round:
        name = secrets.token_hex(4)
        found = self.session.json(BEGIN_ROUND, round=name, most=MAX_KEYS)
        return Round(name, by_table(found['keys']), found['last'])

    def during(self, current: Round) -> Optional[Keys]:
        """Returns the keys that have changed since the round began, or None if they are too many."""
        rows = self.session.json(LATER, last=current.last, most=MAX_KEYS)
        return by_table(rows) if len(rows) < MAX_KEYS else None

    def end_round(self, current: Round, equal: dict[str, str], different: list[str]) -> int:
        """`equal` has the stamps of the equal tables. Returns how many changes are left, up to MAX_KEYS."""
        text = END_ROUND % (literal(json.dumps(equal, ensure_ascii=False)), literal(json.dumps(different, ensure_ascii=False)))
        return int(self.session.sql(text, round=current.name, last=current.last, most=MAX_KEYS))

    def drop(self) -> None:
        self.session.sql(DROP, None)


def trigger_of(table: dict) -> str:
    def key_of(row: str) -> str:
        # PL/pgSQL reserves more words than SQL
        columns = [column if column.startswith('"') else '"%s"' % column for column, _, _ in table['key']]
        return ', '.join('concat(%s.%s)' % (row, column) for column in columns)
    body = BODY.format(name=literal(table['name']), old=key_of('old'), new=key_of('new'))
    return TRIGGER.format(oid=table['oid'], name=table['name'], body=literal(body))


def by_table(rows: list[list]) -> Keys:
    keys = collections.defaultdict(list)
    for name, key in rows:
        keys[name].append(key)
    return dict(keys)
