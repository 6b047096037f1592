"""The backup Job: clones a replica into scratch space, starts the copy once, uploads it, and deletes expired backups."""
import json
import os
import shutil
import sys
import time
from pathlib import Path

from ...backup import container_limits
from ...backup.job import backup_job, retention
from ...backup.store import backup_listing
from ...backup.store.object_store import configured
from ...common.retries import retry
from .. import group, healing, sql
from . import data_directory, inventory
from .repository import BACKUPS, SEGMENTS, TIME_FORMAT, Repository, number_of, read_config
from .scratch_server import ScratchServer

DATA = Path('/scratch/data')
# The settings that a recipient has to share with its donor.
CLONE_SETTINGS = ('lower_case_table_names', 'innodb_page_size', 'character_set_server', 'collation_server', 'character_set_filesystem')
# The binary log doesn't record these. A replay with other values would build other full-text indexes, tables and generated columns.
REPLAY_SETTINGS = ('innodb_ft_min_token_size', 'innodb_ft_max_token_size', 'innodb_ft_enable_stopword', 'innodb_ft_server_stopword_table',
                   'innodb_ft_user_stopword_table', 'ngram_token_size', 'innodb_default_row_format', 'innodb_file_per_table',
                   'default_week_format', 'div_precision_increment')
OPTIONS = 'select json_object(%s)' % ', '.join("'%s', @@global.%s" % (name, name) for name in CLONE_SETTINGS + REPLAY_SETTINGS)
# A donor that falls behind would make flow control throttle the primary. The limit is for each worker, so it grows with `backup.resources`.
MEBIBYTES_PER_SECOND = 50
# After a complete clone, a server without a supervisor shuts down with this error.
CLONED = 'ERROR 3707'
# A donor serves one clone at a time, and may be replaced in a rolling update.
ATTEMPTS, PAUSE_SECONDS = 4, 15


def back_up() -> str:
    config = read_config()
    repository = Repository(configured('backup', workers=container_limits.workers()))
    repository.claim(config)
    for folder in (BACKUPS, SEGMENTS):
        repository.store.abort_abandoned(folder)
    donor, options = retry(lambda: clone(config['hosts']), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    finished = time.time()
    with ScratchServer(DATA, options).running() as server:
        executed = server.executed()
        # the donor's channels name its relay logs, and have its password
        for channel in server.rows('select channel_name from mysql.slave_master_info'):
            server.rows('reset replica all for channel ' + sql.quoted(channel))
    segment = max(map(number_of, repository.names(SEGMENTS)), default=0)
    size = repository.add(BACKUPS + time.strftime(TIME_FORMAT, time.gmtime(finished)), data_directory.pack(DATA),
                          {'gtids': executed, 'finished': finished, 'options': options, 'segment': segment},
                          data_directory.packed_size(DATA), str(DATA.parent))
    backups = repository.backups()
    expired = retention.expired({backup['name']: backup['finished'] for backup in backups},
                                config['backup'].get('retentionDays'), config['backup']['retentionCount'])
    repository.store.check_owner()
    repository.expire([backup for backup in backups if backup['name'] not in expired])
    return 'full backup of %s, %.1f MiB stored, %d expired' % (donor.partition('.')[0], size / 2**20, len(expired))


def clone(hosts: list[str]) -> tuple[str, dict]:
    """Returns the donor, and the options of its data."""
    statuses = {host: status for host in hosts for status in [group.query_status(host)] if status and not healing.empty(status)}
    if not healing.any_online(statuses):
        raise OSError('no member with data is ONLINE')
    donor = healing.donor(statuses)
    options = {name: value for name, value in json.loads(sql.run(OPTIONS, donor, sql.LOGIN_SECONDS)).items() if value is not None}
    shutil.rmtree(DATA, ignore_errors=True)
    server = ScratchServer(DATA, options)
    server.initialize()
    bandwidth = MEBIBYTES_PER_SECOND * container_limits.workers()
    with server.running():
        try:
            server.rows('set global clone_max_data_bandwidth = %d, clone_donor_timeout_after_network_failure = 1;' % bandwidth
                        + group.clone_from(donor, os.environ['REPLICATION_PASSWORD']))
        except OSError as error:
            if CLONED not in str(error):
                raise OSError('cannot clone %s: %s' % (donor, sql.redacted(str(error)))) from None
    return donor, options


if __name__ == '__main__':
    if sys.argv[1:2] == ['list']:
        backup_listing.run(sys.argv[2:], inventory.read)
    backup_job.run(read_config()['name'], 'backup', back_up)
