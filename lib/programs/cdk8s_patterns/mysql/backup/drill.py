"""The drill Job: restores the latest state into scratch space, and checks that it is recent and that its tables are intact."""
import json
import time
from pathlib import Path

from ...backup import container_limits
from ...backup.job import backup_job
from ...backup.store.object_store import configured
from ..sql import identifier
from . import recovery
from .relay_logs import Target
from .repository import HEARTBEAT, Repository, read_config
from .scratch_server import ScratchServer

DATA = Path('/scratch/data')
# Several intervals of the archiver, and a failover.
MAX_AGE_SECONDS = 300
TABLES = "select json_arrayagg(json_array(table_schema, table_name)) from information_schema.tables where engine = 'InnoDB'"


def drill() -> str:
    began, target = time.time(), Target()
    repository = Repository(configured('backup', workers=container_limits.workers()))
    repository.claim(read_config())
    with recovery.recovered(repository, recovery.candidates(repository, target, None, {}), target, DATA) as result:
        summary = 'restored %s and the archive: %s' % (result.backup, verify(result.server, began))
    if result.skipped:
        raise OSError('%s: take a full backup. The drill %s' % ('; '.join(result.skipped), summary))
    return summary


def verify(server: ScratchServer, began: float) -> str:
    age = max(began - int(server.value('select coalesce(max(at), 0) from ' + HEARTBEAT)), 0)
    if age > MAX_AGE_SECONDS:
        raise OSError('the restored data is %d s old: the end of the archive is missing' % age)
    tables = ['.'.join(map(identifier, names)) for names in json.loads(server.value(TABLES))]
    for table in tables:
        try:
            result = server.rows('check table ' + table)[-1]
        except OSError as error:  # a damaged page stops the server
            result = str(error)
        if not result.endswith('\tstatus\tOK'):
            raise OSError('the restored table %s is damaged: %s' % (table, result))
    return 'the data is %d s old, and %d tables are intact' % (age, len(tables))


if __name__ == '__main__':
    backup_job.run(read_config()['name'], 'drill', drill)
