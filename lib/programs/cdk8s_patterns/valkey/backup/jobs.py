"""Entry point of the backup Job (`jobs.py backup`, which takes `list`) and of the drill (`jobs.py drill`)."""
import contextlib
import json
import os
import re
import ssl
import sys
import time
from pathlib import Path
from typing import BinaryIO, Iterator, Optional

from ...backup import container_limits
from ...backup.job import backup_job, retention
from ...backup.store import backup_listing, gzip_stream
from ...backup.store.byte_streams import MEBIBYTE
from ...backup.store.object_store import Store
from ...common.retries import retry
from .. import member_status, resp
from . import rdb_backups

# Two minutes: for a failover, or until the members have applied a rotated password.
ATTEMPTS, PAUSE_SECONDS = 24, 5
# Like the server's `repl-timeout`. It sends line breaks while it prepares the file.
TIMEOUT_SECONDS = 60
# The member drops a transfer that waits longer for the store, and frees the memory of its fork. A new transfer follows the outage.
TRANSFERS = 3
PORT = 6379
# The drill's server (drill.sh) starts when this folder has data, and creates `exited` when it ends.
SCRATCH = '/scratch/'


def back_up(config: dict) -> str:
    settings = config['backup']
    store = Store(settings['location'], workers=container_limits.workers())
    dumps = rdb_backups.dumps_in(store)
    key, summary = retry(lambda: upload(store, config), attempts=TRANSFERS, seconds=0, errors=(ConnectionError, ssl.SSLEOFError))
    # older backups are deleted only if this one can be read
    for _ in rdb_backups.download(store, key):
        pass
    store.check_owner()
    for expired in retention.expired(dumps.times(), settings.get('retentionDays'), settings['retentionCount']):
        store.delete(expired)
    return summary


def upload(store: Store, config: dict) -> tuple[str, str]:
    """Streams a new RDB file into the store. Returns its key, and a summary."""
    dumps = rdb_backups.dumps_in(store)
    host, origin = retry(lambda: source(config['hosts']), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    dumps.claim(origin, config)
    store.abort_abandoned(dumps.prefix)
    client = resp.Client((host, PORT), 'backup', os.environ['BACKUP_PASSWORD'], TIMEOUT_SECONDS, tls_context())
    with contextlib.closing(client):
        info = resp.info(retry(lambda: client.call('INFO'), attempts=ATTEMPTS, seconds=PAUSE_SECONDS))
        # without `version`, the server refuses to send data that older replicas couldn't read
        client.call('REPLCONF', 'capa', 'eof', 'rdb-only', 1, 'version', info['valkey_version'])
        client.send('SYNC')
        header = sync_header(client.stream)
        # the server has forked, so a restore to a time has no later write
        key = dumps.key_at(time.time())
        size = store.upload(key, gzip_stream.compress(payload(client.stream, header), store.workers), 2 * int(info['used_memory']))
    return key, '%d keys from %s in %s (%d bytes)' % (key_count(info), host.split('.')[0], key, size)


def source(hosts: list[str]) -> tuple[str, str]:
    """Returns a member with the current data, and their origin.

    Sentinel would take the Job for a replica of the primary, so that serves only if it is the only member.
    """
    statuses = {host: member_status.fetch(host) for host in hosts}
    primary = member_status.primary_of(statuses.values())
    if primary is None or not primary['origin']:
        raise OSError('there is no primary')
    for host, status in statuses.items():
        if status and (len(hosts) == 1 or (status['linked'] and status['name'] in primary['replicas'])):
            return host, primary['origin']
    raise OSError('no replica is in sync with %s' % primary['name'])


def tls_context() -> Optional[ssl.SSLContext]:
    """Verifies the CA and not the name, as the members do."""
    if 'AUTHORITY_FILE' not in os.environ:
        return None
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.load_verify_locations(os.environ['AUTHORITY_FILE'])
    return context


def sync_header(stream: BinaryIO) -> bytes:
    line = b'\n'
    while line == b'\n':
        line = stream.readline(resp.MAX_LINE_BYTES)
    if not re.fullmatch(rb'\$(\d+|EOF:.{40})\r\n', line):
        raise OSError('the member sends no data: %s' % (line.decode(errors='replace').strip() or 'it has disconnected'))
    return line[1:-2]


def payload(stream: BinaryIO, header: bytes) -> Iterator[bytes]:
    """Yields the RDB file. The header has its length, or a mark that follows it (`repl-diskless-sync`)."""
    mark = header[len('EOF:'):] if header.startswith(b'EOF:') else b''
    left, held = sys.maxsize if mark else int(header), b''
    while left and not (mark and held == mark):
        chunk = stream.read1(min(left, MEBIBYTE))  # type: ignore[attr-defined]
        if not chunk:
            raise ConnectionError('the member has closed the connection during the backup')
        left, data = left - len(chunk), held + chunk
        end = max(len(data) - len(mark), 0)
        held = data[end:]
        yield data[:end]


def key_count(info: dict[str, str]) -> int:
    return sum(int(resp.attributes(value)['keys']) for name, value in info.items() if re.fullmatch(r'db\d+', name))


def drill(config: dict) -> str:
    """Restores the newest backup for the server in this pod. It has to be recent, and of this cluster."""
    store = Store(config['backup']['location'])
    dumps = rdb_backups.dumps_in(store)
    key = dumps.recent(config['maximumAgeSeconds'])
    dumps.claim(retry(lambda: source(config['hosts']), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)[1], config)
    summary = rdb_backups.install(store, key, SCRATCH)
    with contextlib.closing(resp.Client(SCRATCH + 'server.sock', 'default', 'any')) as client:
        while not os.path.exists(SCRATCH + 'exited'):
            with contextlib.suppress(OSError):
                info = resp.info(client.call('INFO'))
                if info['loading'] == '0':
                    return '%s, with %d keys' % (summary, key_count(info))
            time.sleep(0.5)
    warnings = re.findall(r' # (.*)', Path(SCRATCH, 'server.log').read_text(errors='replace'))
    reason = ' '.join([one for one in warnings if not one.startswith('WARNING')][:3])
    raise OSError('the server can\'t load %s: %s' % (key, reason or 'it was killed, and may need more memory'))


def inventory(store: Store) -> dict:
    """Reads only the start of each backup, which can have gigabytes."""
    return rdb_backups.dumps_in(store).inventory(lambda key: next(rdb_backups.download(store, key)))


def main(task: str, *arguments: str) -> None:
    if arguments[:1] == ('list',):
        backup_listing.run(list(arguments[1:]), inventory)
    config, work = json.loads(Path(rdb_backups.CONFIG).read_text()), {'backup': back_up, 'drill': drill}[task]
    backup_job.run(config['name'], task, lambda: work(config))


if __name__ == '__main__':
    main(*sys.argv[1:])
