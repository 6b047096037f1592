"""Gives empty tables without a key an invisible one, because Group Replication rejects all writes to them.

MySQL's sql_generate_invisible_primary_key does so at CREATE TABLE, and then rejects migrations that add the primary key in a later statement. This
key is only unique, and is added when the migration has paused.
"""
import json
import time
from typing import Callable

from ..sql import identifier, quoted

COLUMN = 'my_row_id'
# Since the last CREATE TABLE in the same database.
QUIET_SECONDS = 5
# The search reads all column definitions, so it pauses this many times as long as it took, up to a limit.
PAUSE_FACTOR, MAX_PAUSE_SECONDS = 50, 60
# The controller's loop must not block for long.
TABLES_PER_STEP = 10
# 'PRI' also marks a unique key of NOT NULL columns that stands in for the primary key.
SEARCH = """set show_gipk_in_create_table_and_information_schema = on;
select coalesce(json_arrayagg(json_array(db, name, plain and free)), json_array()) from (
  select table_schema db, table_name name, engine, create_options not like '%partitioned%' plain,
    max(create_time) over (partition by table_schema) changed from information_schema.tables where table_schema in ({0})
) defined join (
  select table_schema db, table_name name, not max(extra like '%auto_increment%' or column_name = '{1}') free
  from information_schema.columns where table_schema in ({0}) group by db, name having not max(column_key = 'PRI')
) keyless using (db, name) where engine = 'InnoDB' and changed < now() - interval {2} second"""
NO_WAIT = 'set lock_wait_timeout = 1;'
# AUTO_INCREMENT instead of a default expression, because ORMs that list all columns insert NULL.
ADD_KEY = 'alter table %s add column {0} bigint unsigned not null auto_increment invisible, add unique key ({0})'.format(COLUMN)

# Runs statements on the primary, and returns their one line of output.
Query = Callable[[str], str]


class KeylessTables:
    def __init__(self) -> None:
        # the quoted names of the tables that can get a key, and of those that need one from the user
        self.empty: list[str] = []
        self.others: list[str] = []
        self.next_search = 0.0
        self.error = ''

    def search(self, query: Query, databases: list[str]) -> None:
        began, self.empty = time.monotonic(), []
        if began < self.next_search or not databases:
            if self.error and databases:
                raise OSError(self.error)  # it stands until the next search
            return
        self.error = ''
        try:
            found = json.loads(query(SEARCH.format(', '.join(map(quoted, databases)), COLUMN, QUIET_SECONDS)))
            tables = {'%s.%s' % (identifier(database), identifier(name)): suitable for database, name, suitable in found}
            self.empty = sorted(table for table in tables if tables[table] and query(NO_WAIT + 'select exists (table %s)' % table) == '0')
            self.others = sorted(tables.keys() - self.empty)
        except OSError as error:
            self.error = str(error)
            raise
        finally:
            self.next_search = time.monotonic() + min(PAUSE_FACTOR * (time.monotonic() - began), MAX_PAUSE_SECONDS)

    def add_keys(self, query: Query, tables: list[str]) -> None:
        """A table that is locked doesn't keep the others from getting their key."""
        self.next_search, errors = 0.0, []
        for table in tables:
            try:
                query(NO_WAIT + ADD_KEY % table + '; select 1')
            except OSError as error:
                errors.append('%s: %s' % (table, error))
        if errors:
            raise OSError(errors[0])
