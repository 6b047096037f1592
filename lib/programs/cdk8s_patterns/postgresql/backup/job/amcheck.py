"""Checks all tables and B-tree indexes with the extension amcheck. https://www.postgresql.org/docs/current/amcheck.html

A session keeps memory for each relation that it has opened. So this uses a session for each batch, unlike pg_amcheck.
"""
import functools
import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor

from ....backup import container_limits
from ... import psql

BATCH = 500
# -2 marks a database whose deletion was interrupted.
DATABASES = 'select json_agg(datname) from pg_database where datallowconn and datconnlimit <> -2'
# The largest first, so that they get into different batches.
RELATIONS = """
    create extension if not exists amcheck with schema pg_catalog;
    select c.oid from pg_class c left join pg_am a on a.oid = c.relam left join pg_index i on i.indexrelid = c.oid
     where c.relpersistence <> 't' and (a.amname = 'heap' and c.relkind in ('r', 'm', 't')
        or a.amname = 'btree' and c.relkind = 'i' and i.indisready and i.indisvalid and i.indislive)
     order by c.relpages desc"""
# Prints only damage. Each check is a transaction of its own, which releases its locks.
CHECK = """
    select case c.relkind when 'i' then format('select %s.bt_index_check(%s::regclass)', e.extnamespace::regnamespace, c.oid)
           else format('select concat(%L, blkno, '': '', msg) from %s.verify_heapam(%s::regclass, check_toast := true) limit 3',
                       c.oid::regclass || ', block ', e.extnamespace::regnamespace, c.oid) end
      from pg_class c, pg_extension e where e.extname = 'amcheck' and c.oid in ({}) \\gexec"""


def verify(programs: str, host: str) -> None:
    """Raises OSError with the first damage."""
    workers = container_limits.workers()
    for database in json.loads(run(programs, host, 'postgres', DATABASES)):
        relations = run(programs, host, database, RELATIONS).split()
        count = min(len(relations), len(relations) // BATCH + workers)
        batches = [CHECK.format(','.join(relations[index::count])) for index in range(count)]
        with ThreadPoolExecutor(workers) as pool:
            for output in pool.map(functools.partial(run, programs, host, database), batches):
                if output:
                    raise failure(database, output)


def run(programs: str, host: str, database: str, text: str) -> str:
    """Has no timeout, because a large table takes hours."""
    environment = dict(os.environ, PGDATABASE=database, PGOPTIONS=psql.OPTIONS, PGCLIENTENCODING='UTF8')
    done = subprocess.run([programs + '/psql', '-XAtqw', '-v', 'ON_ERROR_STOP=1', '-h', host, '-U', 'postgres'], input=text,
                          env=environment, capture_output=True, encoding='utf-8', errors='replace')
    if done.returncode != 0:
        raise failure(database, done.stderr)
    return done.stdout.strip()


def failure(database: str, output: str) -> OSError:
    return OSError('the restored data fails the verification: in the database %s: %s' % (database, ' '.join(output.split())))
