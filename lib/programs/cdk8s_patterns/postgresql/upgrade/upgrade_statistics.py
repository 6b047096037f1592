"""Analyses the tables of the new version one by one.

ANALYZE runs the functions of indexes, and reads foreign partitions. Their errors are no reason to stop an upgrade.
"""
import re
import tempfile
from typing import Callable, Iterator

# Partitioned tables come first, because their partitions are analysed with them. vacuumdb would skip them.
TABLES = """
    select oid from pg_class where relkind in ('p', 'r', 'm') and relpersistence <> 't' order by relispartition"""
# While clients wait: a tenth of the default sample, and a slow table is left for later.
# pg_upgrade keeps the statistics from PostgreSQL 18 on, except for extended ones.
MISSING = """
    set default_statistics_target = 10;
    set statement_timeout = '20s';
    prepare due (oid) as select count(*) > 0 as is_due, $1::regclass as name from pg_class where oid = $1
      and (not exists (select from pg_statistic where starelid = $1)
        or exists (select from pg_statistic_ext where stxrelid = $1));
"""
ALL = r"""
    select now() as began \gset
    prepare due (oid) as select count(*) > 0 as is_due, $1::regclass as name from pg_class where oid = $1
      and (pg_stat_get_last_analyze_time($1) > :'began') is not true;
"""
ONE = r"""
    execute due ({0}) \gset
    \if :is_due
      analyze :name;
    \endif
    \if :ERROR
      select format('failed %s %I.%s (%s)', :'SQLSTATE', current_database(), {0}::regclass, :'LAST_ERROR_MESSAGE');
    \endif
"""
# The SQLSTATEs of missing, unreadable and corrupt files.
DAMAGE = ('58', 'XX001', 'XX002')


def analyze(psql: Callable[..., str], which: str) -> Iterator[str]:
    """Yields each table of a database that has failed, with its error. Raises OSError for damaged files.

    `psql` runs that program with further arguments, and `which` is MISSING or ALL.
    """
    tables = re.findall(r'(?m)^\d+$', psql('--command', TABLES))
    with tempfile.NamedTemporaryFile('w') as script:
        script.writelines([which, *map(ONE.format, tables)])
        script.flush()
        output = psql('--file', script.name)
    for state, table in re.findall(r'(?m)^failed (\w{5}) (.*)', output):
        if state.startswith(DAMAGE):
            raise OSError('can\'t read ' + table)
        yield table
