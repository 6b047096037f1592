"""Starts Patroni, after removing the remains of an interrupted bootstrap, which Patroni would mistake for a database.

A killed initdb leaves a directory that PostgreSQL starts, but that lacks the database `postgres` or the replication user. Patroni would keep it as
the primary forever. Patroni saves the dynamic configuration in the data directory as soon as there is one. So a directory that was initialised on
this volume and lacks that file never belonged to a member, unless the bootstrap marker names it: then the bootstrap has just finished.
pending_bootstrap.py covers the moment between that file and the marker.

If this member has data and Patroni's ConfigMaps are missing, they are restored (state_restore.py). Only a new pod checks that: a container restart
should be fast, and leaves little time for a deletion. A member without data waits for that (other_volumes.py).

Patroni runs as a child of this program, which is process 1 (supervise.py). If it gets SIGTERM while it logs, it may wait forever for its logging
thread, after it has stopped the server and released the lock.

Arguments: the directory of PostgreSQL's programs, the data directory, Patroni's configuration.
"""
import json
import os
import shutil
import sys
from pathlib import Path
from typing import Any, Optional

from ...common import logger
from ...common.retries import retry
from ...engine import image_check
from ...engine.member import password_rotation, role_label, signals, supervise, volume_lock
from ...engine.member.renewal import Renewal
from .. import requirements
from ..patroni_state import Store
from . import (
    memory_limit,
    other_volumes,
    outdated_volume,
    parameter_trial,
    pre_promote,
    runtime_config,
    service_label,
    state_restore,
    system_passwords,
    watchdog,
)
from .control_file import system_identifier
from .force_deletion import step_down
from .lost_sessions import LostSessions
from .pending_bootstrap import PendingBootstrap
from .pipe_hook import PipeHook
from .pruning import Protection, annotations_at
from .server_exit import ServerExit
from .verification import Verification
from .wal_limit import WalLimit

DYNAMIC_CONFIG = 'patroni.dynamic.json'
BEGUN = '.begun'  # suffix of a file beside the data directory: its initialisation started on an empty volume
LOCK = '.lock'  # suffix of the lock file
STARTED = '/tmp/started'  # in an emptyDir, so it survives container restarts only
PAUSE_SECONDS = 1
# The shutdown checkpoint may have all of shared_buffers to write.
STOP_SECONDS = 120
# After the server has stopped, Patroni releases the lock and updates its status: two requests, each retried for some seconds.
IDLE_SECONDS = 30


def unfinished(folder):
    """Whether the initialisation of a data directory started on this volume and never finished."""
    return os.path.exists(folder + BEGUN) and os.path.isdir(folder) and not os.path.exists(os.path.join(folder, DYNAMIC_CONFIG))


def bootstrap_marker() -> Optional[str]:
    return Store(*cluster()).annotations('config').get('initialize')


def bootstrapped_system():
    """Returns the system identifier in Patroni's bootstrap marker, or None."""
    return bootstrap_marker() or None


def cluster():
    return os.environ['PATRONI_KUBERNETES_NAMESPACE'], os.environ['PATRONI_NAME'].rsplit('-', 1)[0]


def until_success(request, *arguments):
    """Retries until the API server responds, which Patroni would wait for too."""
    return retry(lambda: request(*arguments), seconds=PAUSE_SECONDS, pause=signals.pause)


def restore_state(folder):
    """Restores Patroni's ConfigMaps, if this is a new pod of a member with data."""
    if os.path.exists(STARTED) or not os.path.exists(os.path.join(folder, DYNAMIC_CONFIG)):
        return
    system = system_identifier(folder)
    if system is not None:
        until_success(state_restore.restore, *cluster(), system, os.path.join(folder, DYNAMIC_CONFIG))


def await_other_volumes(folder: str) -> None:
    member = os.environ['PATRONI_KUBERNETES_NAMESPACE'], os.environ['PATRONI_NAME']
    while system_identifier(folder) is None and not until_success(other_volumes.may_start, *member):
        signals.pause(PAUSE_SECONDS)


def prepare(folder):
    if not uses_store():  # otherwise restore.py resumes an interrupted restore
        shutil.rmtree(folder + '.restore', ignore_errors=True)
    pending = PendingBootstrap(folder, lambda: until_success(bootstrap_marker))
    if unfinished(folder):
        system = system_identifier(folder)
        if system is None or system != until_success(bootstrapped_system):
            logger.warning('removing %s, which an interrupted bootstrap or base backup left' % folder)
            shutil.rmtree(folder)
    elif pending.was_interrupted():
        pending.set_aside()
    if os.path.exists(os.path.join(folder, 'PG_VERSION')):
        if os.path.exists(os.path.join(folder, DYNAMIC_CONFIG)) and os.path.exists(folder + BEGUN):
            os.unlink(folder + BEGUN)
    else:
        with open(folder + BEGUN, 'w'):
            pass
        pending.begin()
    if os.path.isdir(folder):
        restrict_permissions(folder)


def restrict_permissions(folder):
    """A reverted change of the user leaves the directory group-writable, which PostgreSQL rejects. Only the owner can correct that."""
    try:
        os.chmod(folder, 0o700)
    except PermissionError as error:
        logger.warning('failed to change the permissions of %s: %s' % (folder, error))


def unlabel():
    """Removes the primary label of an earlier container, or of the force-deleted pod that this one replaces. A promotion sets it again."""
    role_label.release(os.environ['PATRONI_KUBERNETES_NAMESPACE'], os.environ['PATRONI_NAME'], service_label.BOTH)


def configure(programs: str, folder: str, config: str) -> None:
    """Writes Patroni's configuration, with the tested parameters and the passwords."""
    # patroni.yml may be of a later revision by now, for more memory or other mounts than this pod has
    if not (runtime_config.has_settings() and system_identifier(folder)):
        write_settings(programs, folder, config)
    runtime_config.write_hooks(os.path.dirname(config), programs)
    password_rotation.reset(system_passwords.VARIABLES, os.path.dirname(folder))
    runtime_config.write_passwords(dict(os.environ))


def write_settings(programs: str, folder: str, config: str) -> None:
    # the kubelet replaces the directory behind the link, so both files are of the same revision
    path = Path(config).resolve()
    declared, parameters = path.read_text(encoding='utf-8'), json.loads(path.with_name('parameters.json').read_bytes())
    replacements, rejected = parameter_trial.check(
        programs, folder, parameters, lambda: not os.path.isdir(folder) and not until_success(bootstrapped_system))
    for name, rejection in rejected.items():
        logger.error('the server rejects the parameter %s: %s' % (name, rejection['error']))
    runtime_config.write_settings(declared, replacements, rejected)


def uses_store() -> bool:
    """Whether the cluster has `backup` or `restoreFrom`, and so their programs."""
    return Path(__file__).with_name('restore.py').exists()


def major_upgrade(programs: str, folder: str) -> Any:
    """Returns the agent of a cluster with `upgradeFrom`, or None."""
    if 'MAJOR_UPGRADE' not in os.environ:
        return None
    from ..upgrade.upgrade_agent import Agent
    return Agent(programs, folder)


def lease_keeper() -> Any:
    """Starts and returns the process that keeps the lease of the backup path. Returns None without `backup`."""
    if not os.environ.get('BACKUP_AGENT'):
        return None
    from ..backup.member.keep_lease import KeeperProcess
    return KeeperProcess()


def run_patroni(programs: str, folder: str, upgrade: Any = None, keeper: Any = None) -> int:
    sql = system_passwords.local_sql(programs + '/psql')
    rotation = password_rotation.Rotation(
        os.environ['SYSTEM_CREDENTIALS_NAME'], system_passwords.VARIABLES, lambda _, new: system_passwords.rotate(sql, new),
        repair=system_passwords.Repair(sql))
    limit = int(os.environ['PROCESS_MEMORY_KIB']) * 1024
    promotion = PipeHook(runtime_config.PRE_PROMOTE, lambda: pre_promote.succeeds(os.environ['PATRONI_NAME'], folder))
    tasks = [promotion.poll, ServerExit(folder).poll, lambda: memory_limit.apply(folder, limit), rotation.poll]
    store = Store(*cluster())
    me = os.environ['PATRONI_NAME']
    tasks.append(service_label.ServiceLabel(store.namespace, me, lambda: step_down(me, programs, folder)).poll)
    tasks.append(WalLimit(store.namespace, os.environ['PATRONI_NAME'], folder, sql).poll)
    tasks.append(Verification().poll)
    tasks.append(LostSessions(sql).poll)
    tasks.append(Protection(store, os.environ['PATRONI_NAME']).poll)
    tasks.append(PendingBootstrap(folder, lambda: annotations_at(store.path('config')).get('initialize')).poll)
    if os.environ.get('BACKUP_AGENT'):
        from ..backup.member.backup_agent import BackupAgent  # only shipped with `backup`
        tasks.append(BackupAgent(sql).poll)
    if keeper:
        tasks.append(keeper.poll)
    if uses_store():
        from ..backup.member.restore_watch import RestoreWatch
        tasks.append(RestoreWatch(sql).poll)

    def poll() -> None:
        for task in tasks:
            task()

    guard = watchdog.start(os.path.dirname(sys.argv[0]), folder)
    # Patroni would prefer the variables to its files, also after a reload
    command = ['env', *('-u' + variable for variable in system_passwords.VARIABLES), 'patroni', runtime_config.FOLDER]
    while True:
        # Patroni forwards SIGHUP to the server, which then reloads its certificate
        code = supervise.supervise(command, Path(folder, 'postmaster.pid').exists, STOP_SECONDS, IDLE_SECONDS, renewal=Renewal(),
                                   ends=lambda: guard.poll() is not None or (upgrade and upgrade.stops_patroni()), periodic=poll)
        if code != supervise.ENDED or guard.poll() is not None:
            return code
        unlabel()
        upgrade.hold()
        prepare(folder)


def main():
    signals.catch()
    programs, folder, config = sys.argv[1:]
    if not os.path.exists(STARTED):
        image_check.exit_if(requirements.lacking(programs, uses_backups=uses_store()))
    password_rotation.await_secret(os.environ['SYSTEM_CREDENTIALS_NAME'], system_passwords.VARIABLES, signals.pause)
    volume_lock.hold(folder + LOCK)
    unlabel()
    keeper = lease_keeper()
    upgrade = major_upgrade(programs, folder)
    # the programs for this data
    server = upgrade.hold() if upgrade else programs
    prepare(folder)
    if os.environ.get('BACKUP_AGENT') and not os.path.exists(STARTED):
        from ..backup.member import old_volume
        old_volume.hold(server, folder)
    restore_state(folder)
    if not upgrade and not os.path.exists(STARTED):  # an upgrade can return to the previous data on purpose
        outdated_volume.hold(Store(*cluster()), os.environ['PATRONI_NAME'], folder)
    await_other_volumes(folder)
    with open(STARTED, 'w'):
        pass
    configure(server, folder, config)
    code = run_patroni(programs, folder, upgrade, keeper)
    # after a failure, the end of the container fences the server, and must not wait
    if keeper and code == 0 and not Path(folder, 'postmaster.pid').exists():
        keeper.stop()
    sys.exit(code)


if __name__ == '__main__':
    main()
