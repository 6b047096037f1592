"""Tests changed parameters on a scratch server, and replaces those that it rejects with their last accepted values.

Only the server knows the time zones, locales and libraries of its image, and the parameters of extensions. The accepted values are kept beside the
data directory, so a start with unchanged parameters and programs runs no trial.
"""
import contextlib
import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Callable, Iterator, Optional

from ...common import logger

Parameters = dict[str, str]
# Returns the server's error for a set of parameters, or None.
Trial = Callable[[Parameters], Optional[str]]

ACCEPTED, SCRATCH = '.parameters', '.trial'  # suffixes of the data directory
# The scratch server must not be reachable, nor write to the user's WAL archive. It has no standbys.
ISOLATION = {'listen_addresses': '', 'archive_mode': 'off', 'fsync': 'off', 'wal_level': 'logical', 'synchronized_standby_slots': None}
# An invalid parameter of an extension only causes a warning at the start.
EXTENSION_ERRORS = "select error from pg_file_settings where error is not null and name like '%.%'"
# Patroni creates roles at bootstrap, which `default_transaction_read_only` prevents.
WRITE = 'begin; create role trial; rollback'
MAX_MESSAGE_LENGTH = 200


def select(declared: Parameters, previous: Parameters, trial: Trial) -> tuple[Parameters, dict]:
    """Returns the parameters to run with, and the value and the error of each rejected one."""
    if trial(declared) is None:
        return declared, {}
    accepted = {name: value for name, value in previous.items() if name in declared}
    if accepted and trial(accepted):
        accepted = {}  # the image has changed
    rejected = {}
    # parameters of extensions come last, after their libraries
    for name in sorted(declared, key=lambda name: ('.' in name, name)):
        error = accepted.get(name) != declared[name] and trial({**accepted, name: declared[name]})
        if error:
            rejected[name] = {'value': declared[name], 'error': error}
        else:
            accepted[name] = declared[name]
    return accepted, rejected


def check(programs: str, data: str, config: dict, bootstraps: Callable[[], bool]) -> tuple[dict, dict]:
    """Returns a replacement for each rejected parameter (None for PostgreSQL's default), and the rejections. `config` is parameters.json."""
    record, build = Path(data + ACCEPTED), int(os.stat(programs + '/postgres').st_mtime)
    try:
        previous = json.loads(record.read_text())
    except (OSError, ValueError):
        previous = {'build': build, 'parameters': last_used(data, config['declared'])}
    accepted, rejected = config['declared'], {}
    if previous == {'build': build, 'parameters': accepted}:
        return {}, {}
    try:
        if accepted:
            with scratch_server(programs, data + SCRATCH, config, bootstraps()) as trial:
                accepted, rejected = select(accepted, previous['parameters'], trial)
        record.write_text(json.dumps({'build': build, 'parameters': accepted}))
    except OSError as error:
        # a full volume says nothing about the parameters
        logger.warning('can\'t test the parameters: %s' % error)
    return {name: accepted.get(name, config['defaults'].get(name)) for name in rejected}, rejected


def last_used(data: str, names: Parameters) -> Parameters:
    """Returns the values that Patroni wrote to postgresql.conf, for a volume without a record of accepted values."""
    try:
        lines = re.findall(r"^([\w.]+) = '(.*)'$", Path(data, 'postgresql.conf').read_text(encoding='utf-8'), re.MULTILINE)
    except (OSError, ValueError):
        return {}
    return {name: re.sub(r"(['\\])\1", r'\1', value) for name, value in lines if name in names}


@contextlib.contextmanager
def scratch_server(programs: str, folder: str, config: dict, writes: bool) -> Iterator[Trial]:
    def run(program: str, *arguments: str) -> subprocess.CompletedProcess:
        return subprocess.run([os.path.join(programs, program), *arguments], capture_output=True, encoding='utf-8', errors='replace')

    def trial(parameters: Parameters) -> Optional[str]:
        settings = {**config['defaults'], **parameters, **ISOLATION, 'unix_socket_directories': folder}
        Path(folder, 'postgresql.auto.conf').write_text(config_file(settings), encoding='utf-8')
        log = Path(folder, 'log')
        log.write_text('')
        try:
            done = run('pg_ctl', 'start', '-s', '-D', folder, '-l', str(log))
            if done.returncode == 0:
                done = run('psql', '-XAtq', '-h', folder, '-U', 'postgres', '-c', '; '.join([WRITE] * writes + [EXTENSION_ERRORS]))
            return message(log.read_text(errors='replace'), done.stdout + done.stderr) if done.returncode or done.stdout else None
        finally:
            run('pg_ctl', 'stop', '-D', folder, '-m', 'fast')

    shutil.rmtree(folder, ignore_errors=True)
    try:
        created = run('initdb', '--no-sync', '--auth=trust', '-U', 'postgres', '-D', folder, *config['initdb'])
        error = created.stderr if created.returncode else trial({})
        if error:
            raise OSError(error)
        yield trial
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def config_file(settings: dict) -> str:
    return ''.join("%s = '%s'\n" % (name, value.replace('\\', '\\\\').replace("'", "''")) for name, value in settings.items() if value is not None)


def message(log: str, output: str) -> str:
    """Returns the first complaint in a server log. It is only displayed: exit codes decide."""
    found = re.search(r'(?:WARNING|ERROR|FATAL|PANIC):  (.*)|LOG:  (.*parameter.*)', log)
    return ' '.join((found[1] or found[2] if found else log + output).split())[:MAX_MESSAGE_LENGTH] or 'the server failed'
