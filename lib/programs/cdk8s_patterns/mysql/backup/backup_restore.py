"""Replaces the empty data directory of the member that bootstraps the group by a restored one (restore_request.py)."""
import contextlib
import http.client
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Optional

from ...backup import backup_status, container_limits, path_history, progress_report
from ...backup.store.object_store import CONFIG, Store
from ...common import kube_api
from ...common.log_once import LogOnce
from ...engine.member import signals
from .. import gtids
from ..bootstrap_marker import UNPROVISIONED, Marker
from ..member import restore_request, settings
from . import own_path, recovery
from .relay_logs import NoRoute, Target
from .repository import Repository, read_config

RESTORING, REPLACED = Path('/data/restoring'), Path('/data/tmp/empty')
# A failed attempt is followed by a pause as long as itself, within these limits, so that a damaged backup isn't
# downloaded all the time. A change of the props or the Secrets ends the pause.
MIN_PAUSE_SECONDS, MAX_PAUSE_SECONDS = 5, 300
# The kubelet replaces this link when it updates the volume.
VERSION = Path(CONFIG).parent / '..data'
EARLIER_STATE = '. For an earlier state, put this path and a target into restoreFrom, and set another backup.path'
FAILURES = (OSError, ValueError, KeyError, http.client.HTTPException, subprocess.SubprocessError)


def restore(data: Path) -> None:
    """Retries until it succeeds, or until the props no longer require a restore."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    signals.pause(0)  # exits if SIGTERM has already arrived
    log = LogOnce()
    while True:
        began, version = time.monotonic(), VERSION.resolve()
        try:
            config = read_config()
            with progress_report.published():
                summary = attempt(config)
            break
        except FAILURES as error:
            log('cannot restore the backup: %s' % error, level='WARNING')
            restore_request.FAILURE.write_text(str(error), 'utf-8')
            shutil.rmtree(RESTORING, ignore_errors=True)
        until = time.monotonic() + min(max(time.monotonic() - began, MIN_PAUSE_SECONDS), MAX_PAUSE_SECONDS)
        while time.monotonic() < until and VERSION.resolve() == version:
            time.sleep(1)
    signals.catch()
    if summary:
        data.rename(REPLACED)
        RESTORING.rename(data)
        shutil.rmtree(REPLACED)
        log(summary)
        with contextlib.suppress(OSError):  # only for an Event
            backup_status.record(config['name'], 'restore', summary=summary)
    restore_request.REQUEST.unlink(missing_ok=True)
    restore_request.FAILURE.unlink(missing_ok=True)


def attempt(config: dict) -> Optional[str]:
    """Restores into RESTORING, and returns a summary. Returns None if there is nothing to restore."""
    how, why = own_path.before_bootstrap(config)
    if how == path_history.WAIT:
        raise OSError(why)
    if how == path_history.EMPTY:
        return None
    recovers, declared = how == path_history.RECOVER, settings.options(settings.DECLARED)
    source = {**config['backup'], 'targetType': 'latest'} if recovers else config['restoreFrom']
    repository, target = Repository(Store(source['location'], workers=container_limits.workers())), Target.of(source)
    backups = recovery.candidates(repository, target, source.get('backup'), declared_options(declared))
    marker = Marker(kube_api.read('namespace'), config['name'])
    marker.read()
    # before the download, so that the history doesn't grow meanwhile
    own_path.begin_history(marker, config)
    try:
        with recovery.recovered(repository, backups, target, RESTORING,
                                lambda stored: check_options(stored, declared)) as result:
            if recovers and not gtids.contains(result.executed, gtids.union(*repository.ends())):
                raise OSError('the path %s has grown during the restore: stop the cluster that writes to it'
                              % repository.store.name)
    except NoRoute as error:
        raise OSError(str(error) + (EARLIER_STATE if recovers else '')) from None
    marker.change({UNPROVISIONED: 'true'})
    return 'restored %s and the archive of %s%s%s' % (
        result.backup, repository.store.name, path_history.recovered_instead(config) if recovers else '',
        ''.join('; ' + reason for reason in result.skipped))


def declared_options(declared: dict[str, str]) -> dict:
    return {'lower_case_table_names': int(declared['lower_case_table_names']),
            'innodb_page_size': int(declared['innodb_page_size'].rstrip('K')) * 1024}


def check_options(stored: dict, declared: dict[str, str]) -> None:
    lower_case, page = stored['lower_case_table_names'], stored['innodb_page_size'] // 1024
    if (str(lower_case), '%dK' % page) != (declared['lower_case_table_names'], declared['innodb_page_size']):
        raise OSError('the backup needs lowerCaseTableNames %s and an innodbPageSize of %d KiB: declare these, and delete the empty claims' % (
            'true' if lower_case else 'false', page))
