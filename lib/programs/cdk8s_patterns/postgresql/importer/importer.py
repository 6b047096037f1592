"""Imports the declared databases side by side, and reports their state: importer.py CONFIG."""
import json
import pathlib
import sys
import tempfile
import threading
import time
from typing import Optional

from ...backup import backup_metrics
from ...common import kube_api, reports
from ...common.log_once import LogOnce
from ...daemon import main_loop
from ...daemon.status_report import MAX_LENGTH, StatusReport
from . import import_target
from .database_import import DatabaseImport
from .import_comparison import Comparison
from .import_decision import LEFT_OPEN
from .import_session import Session
from .import_source import Source
from .import_transfer import Transfer

PHASE, STATUS = 'import', 'import-status'
# The controller sets it when `dataImport` is removed. For the next import, it removes all three reports.
REMOVED = 'import-removed'
# The first that a database has is that of the whole import.
PHASES = ('blocked', 'waiting', 'copying', 'catching-up', 'ready', 'cutting-over', 'done')
STALLED, READY = PHASES[:2], PHASES[-3:]
PAUSE_SECONDS = 0.5
# The lag changes all the time. A new phase is reported at once.
REPORT_SECONDS = 10
# The parameters of libpq, by the entries of a binding.
PARAMETERS = {
    'host': 'host', 'port': 'port', 'database': 'dbname', 'username': 'user', 'password': 'password', 'sslmode': 'sslmode',
    'sslrootcert': 'sslrootcert',
}


def parameters_of(server: dict) -> dict[str, str]:
    """The files of the server's folder override its `parameters`."""
    folder = pathlib.Path(server['folder'])
    entries = {name: (folder / entry).read_text('utf-8') for entry, name in PARAMETERS.items() if (folder / entry).exists()}
    if 'password' not in entries:
        raise OSError('the Secret with the password for %s doesn\'t exist' % server['parameters'].get('host', 'the source'))
    return {**server['parameters'], **entries, **({'sslrootcert': str(folder / 'ca.crt')} if (folder / 'ca.crt').exists() else {})}


def import_of(namespace: str, config: dict, database: dict, folder: str) -> DatabaseImport:
    session = Session(config['programs'], lambda: parameters_of(config['target']), import_target.SETTINGS)
    target = import_target.Target(session, database['name'], database['owner'], database.get('logins', config['logins']),
                                  config.get('declaresLocale', False))
    source = Source(Session(config['programs'], lambda: parameters_of(database['source'])), target, config)
    name = '/'.join((namespace, config['name'], database['name']))
    return DatabaseImport(name, config, source, target, Transfer(source, target, config['offline'], folder), Comparison(source, target))


class Importer:
    def __init__(self, namespace: str, name: str, imports: dict[str, DatabaseImport]) -> None:
        self.namespace, self.name, self.imports = namespace, name, imports
        self.status = StatusReport(namespace, name + '-import')
        self.reported: Optional[str] = None
        self.next_report = 0.0
        self.has_reported = False
        self.log = LogOnce()

    def phase(self) -> str:
        return min((one.step.phase for one in self.imports.values()), key=PHASES.index)

    def statefulset(self) -> dict:
        return reports.read(self.namespace, self.name)

    def recall(self) -> None:
        """Distinguishes a restart of this pod from a new import."""
        found = reports.of(self.statefulset()['metadata'])
        self.has_reported = PHASE in found
        for name, one in self.imports.items():
            ends = tuple('%s: %s' % (name, message) for message in ('imported', LEFT_OPEN))
            one.has_ended = REMOVED in found or any(line.startswith(ends) for line in found.get(STATUS, '').splitlines())

    def finish(self, one: DatabaseImport) -> None:
        while one.step.phase != 'done':
            time.sleep(one.loop(all(other.step.phase in READY for other in self.imports.values() if other is not one)))

    def report(self) -> None:
        phase = self.phase()
        if phase == self.reported and time.monotonic() < self.next_report:
            return
        # the next process needs the previous report until this one has a result
        if any(one.has_ended and one.step.phase == 'waiting' for one in self.imports.values()):
            return
        self.reported, self.next_report = phase, time.monotonic() + REPORT_SECONDS
        states = ['%s: %s' % (name, one.message) for name, one in self.imports.items()]
        notes = ['%s: %s' % (name, note) for name, source in self.sources().items() for note in source['notes']]
        for note in notes:
            self.log(note, note)
        statefulset = self.statefulset()
        found = reports.of(statefulset['metadata'])
        if self.has_reported and PHASE not in found:
            sys.exit('the import is declared again, so this process starts again')
        for key, value in ((STATUS, '\n'.join(states + notes)), (PHASE, phase)):
            if found.get(key) != value:
                reports.write(self.namespace, self.name, {key: value}, kube_api.call)
        self.has_reported = True
        if phase == 'blocked':
            blocked = ('%s: %s' % (name, one.message) for name, one in self.imports.items() if one.step.phase == phase)
            self.status.event(statefulset, 'Warning', 'ImportBlocked', '; '.join(blocked)[:MAX_LENGTH])
        elif phase == 'done' and found.get(PHASE) != phase:
            self.status.event(statefulset, 'Normal', 'Imported', 'the imported databases accept clients')

    def sources(self) -> dict:
        return {name: source for name, one in self.imports.items() if (source := one.last_seen)}

    def metrics(self) -> str:
        followed = [source for source in self.sources().values() if source['slot']]
        return backup_metrics.exposition({
            'import_stalled': int(self.phase() in STALLED),
            'import_lag_bytes': max([0, *(source['position'] - source['slot']['confirmed'] for source in followed)]),
            'import_retained_wal_bytes': max([0, *(source['slot']['retained'] for source in followed)]),
        })


def main(text: str) -> None:
    main_loop.exit_on_sigterm()
    config, namespace = json.loads(text), kube_api.read('namespace')
    imports = {one['name']: import_of(namespace, config, one, tempfile.mkdtemp()) for one in config['databases']}
    importer = Importer(namespace, config['name'], imports)
    importer.recall()
    threads = {threading.Thread(target=importer.finish, args=(one,), daemon=True): one for one in imports.values()}
    for thread in threads:
        thread.start()
    if 'metricsPort' in config:
        backup_metrics.serve(config['metricsPort'], importer.metrics)

    def step() -> float:
        try:
            importer.report()
        except OSError as error:
            importer.log('can\'t report the state: %s' % error, level='WARNING')
        if not all(thread.is_alive() or one.step.phase == 'done' for thread, one in threads.items()):
            sys.exit('an import has crashed')
        return PAUSE_SECONDS

    time.sleep(PAUSE_SECONDS)
    main_loop.run(step)


if __name__ == '__main__':
    main(*sys.argv[1:])
