"""Serves MySQL as it was at a time (copy_job.py). Arguments: the source's time zone, and the time."""
import contextlib
import json
import secrets
import sys
from pathlib import Path
from typing import Any, Iterator

from ...backup import container_limits
from ...backup.past import copy_job
from ...backup.store.object_store import configured
from ...common import logger
from .. import sql
from ..backup import inventory, recovery
from ..backup.relay_logs import Target
from ..backup.repository import Repository
from ..member import scheduled_events

DATA = Path('/scratch/data')
# The clients of `shell` read it here, as in a member.
PASSWORD = Path('/dev/shm/system-passwords/superuser')
# The time, while another session runs a statement or has just run one.
ACTIVITY = """
    select max(now()) from information_schema.processlist
    where id <> connection_id() and (command <> 'Sleep' or time < %d)""" % (2 * copy_job.CHECK_SECONDS)
CONNECTIONS = "show global status like 'Connections'"


@contextlib.contextmanager
def serving(time_zone: str, at: str) -> Iterator[copy_job.Server]:
    target = Target.of({'targetType': 'time', 'target': at})
    repository = Repository(configured('backup', workers=container_limits.workers()))
    with recovery.recovered(repository, recovery.candidates(repository, target, None, {}), target, DATA) as result:
        # the replay can have changed the password
        server, password = result.server, secrets.token_hex()
        server.rows("alter user 'root'@'localhost' identified by '%s'" % password)
        socket = server.value('select @@socket')
        restore_events(sql.Session(lambda: sql.command(socket, sql.ROOT), sql.ROOT, {'SUPERUSER_PASSWORD': password}))
        server.rows('set global time_zone = %s; set global super_read_only = on' % sql.quoted(time_zone))
        PASSWORD.parent.mkdir(mode=0o700)
        PASSWORD.write_text(password)
        Path(sql.SOCKET).symlink_to(socket)
        yield copy_job.Server('', lambda: ' '.join(server.rows('%s; %s' % (CONNECTIONS, ACTIVITY))))


def restore_events(session: sql.Session) -> None:
    """Gives the events their recorded status: the backup of a replica, and a replay, have all of them disabled.

    The copy has no scheduler, so none of them runs. A dump warns of those that are left.
    """
    def query(text: str) -> Any:
        return json.loads(session.line(text, scheduled_events.QUERY_SECONDS))

    try:
        recorded = scheduled_events.statuses(query(scheduled_events.RECORDS) if query(scheduled_events.EXISTS) else [])
        for event in query(scheduled_events.EVENTS):
            status = recorded.get(scheduled_events.version(event))
            if status and event['status'] == scheduled_events.INHERITED:
                before, enable, after = scheduled_events.enable(event).rpartition(' enable;')
                query(before + (enable if status == 'ENABLED' else ' disable;') + after + 'select 1')
    except OSError as error:
        logger.info('the status of the events is not restored: %s' % error)
    finally:
        session.end()


def main(time_zone: str, at: str) -> None:
    copy_job.run(at, lambda: inventory.read(configured('backup'))['windows'], lambda: serving(time_zone, at))


if __name__ == '__main__':
    main(*sys.argv[1:])
