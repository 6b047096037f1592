"""Measures the pause of an import between two local servers under pgbench: python3 -m postgresql.import_pause SCALE…"""
import contextlib
import subprocess
import sys
import tempfile
import time

from cdk8s_patterns.postgresql.importer import importer
from postgresql.import_servers import PROGRAMS, Server

LOAD = ('--no-vacuum', '--rate=200', '--time=3600')
LAST_WRITE = 'select extract(epoch from now() - max(mtime)) from (select mtime from pgbench_history order by id desc limit 1) newest'


def run_until(phase, source, target):
    """Each apply starts a new process."""
    config = {'name': 'new', 'programs': PROGRAMS, 'cutOver': phase == 'done', 'offline': False, 'logins': ['shop'],
              'target': target.binding('postgres', 'postgres')}
    database = {'name': 'shop', 'owner': 'shop', 'source': source.binding('shop', 'postgres')}
    one = importer.import_of('ns', config, database, tempfile.mkdtemp(dir=target.folder))
    one.log = lambda *_, **__: None
    while True:
        pause = one.loop()
        if one.step.phase == phase:
            return one.message
        if one.step.phase == 'blocked':
            sys.exit(one.message)
        time.sleep(pause)


def measure(scale):
    """Returns the seconds from the last write in the source to the first query of the new database."""
    with contextlib.ExitStack() as stack:
        source = Server(stack.callback, PROGRAMS, 'wal_level = logical', 'max_slot_wal_keep_size = 8GB')
        target = Server(stack.callback, PROGRAMS)
        source.sql('postgres', 'create database shop')
        source.run('pgbench', '--initialize', '--scale=' + scale, source.local('shop'))
        size = source.sql('shop', "alter table pgbench_history add id serial primary key; select pg_database_size('shop') >> 20")
        load = subprocess.Popen([PROGRAMS + '/pgbench', *LOAD, source.local('shop')], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        stack.callback(load.kill)
        status = run_until('ready', source, target)
        run_until('done', source, target)
        pause = float(target.sql('shop', LAST_WRITE, 'shop'))
        print('%s MiB: writes paused for %.1f s. The status said: %s' % (size, pause, status.split('; ')[-1]), flush=True)
        return pause


if __name__ == '__main__':
    pauses = [measure(scale) for scale in sys.argv[1:]]
    print('the last pause is %.2f times the first' % (pauses[-1] / pauses[0]))
