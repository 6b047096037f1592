"""The tasks of mysql.ts, in the pod of the backup Job."""
import filecmp
import os
import shutil
import subprocess
import sys
from pathlib import Path

import timing

sys.path.append('/etc/backup-job')
from cdk8s_patterns.backup import container_limits  # noqa: E402
from cdk8s_patterns.backup.store.object_store import Store, configured  # noqa: E402
from cdk8s_patterns.mysql.backup import data_directory  # noqa: E402
from cdk8s_patterns.mysql.backup.repository import BACKUPS, Repository  # noqa: E402
from cdk8s_patterns.mysql.backup.scratch_server import ScratchServer  # noqa: E402

SERVER, DATA, COPY = Path('/scratch/server'), Path('/scratch/data'), Path('/scratch/copy')
TABLE = SERVER / 'seed/orders.ibd'
# About 128 MiB.
SEED = """
    create database seed; use seed; set cte_max_recursion_depth = 1000;
    create table orders (id int primary key, token char(64), at datetime, note varchar(99));
    insert into orders with recursive n (i) as (select 0 union all select i + 1 from n where i < 839)
    select id, sha2(id, 256), now() - interval id second, repeat(concat('item ', id % 1000, ' '), 8)
      from (select a.i * 840 + b.i as id from n a, n b) as ids order by id"""
CIPHER = 'openssl enc -aes-256-ctr -pbkdf2 -iter 600000 -pass "file:$PASSPHRASE"'
UPLOAD = 'tar -C %s --hard-dereference -c . | pigz -1 -p 2 | %s | rclone rcat "$OBJECT"' % (DATA, CIPHER)
DOWNLOAD = 'mkdir {0} && rclone cat "$OBJECT" | {1} -d | pigz -d | tar -C {0} -x && sync {0}/*'.format(COPY, CIPHER)


def grow(gibibytes: float) -> None:
    """The data is links to one InnoDB table. gzip looks back only 32 KiB, so it gains nothing from the repetition."""
    if not TABLE.exists():
        server = ScratchServer(SERVER, {})
        server.initialize()
        with server.running():
            server.rows(SEED)
        DATA.mkdir()
    for number in range(len(os.listdir(DATA)), max(1, round(gibibytes * 2**30 / TABLE.stat().st_size))):
        os.link(TABLE, DATA / ('%d.ibd' % number))


def piped(store: Store, script: str) -> None:
    keys = store.client.credentials()
    environment = {
        'PATH': '/scratch:' + os.environ['PATH'], 'PASSPHRASE': store.config['passphraseFile'], 'OBJECT': ':s3:%s/piped' % store.name,
        'RCLONE_CONFIG': os.devnull, 'RCLONE_CA_CERT': store.config['caFile'], 'RCLONE_S3_PROVIDER': 'Other',
        'RCLONE_S3_ENDPOINT': store.config['endpoint'], 'RCLONE_S3_NO_CHECK_BUCKET': 'true', 'RCLONE_S3_CHUNK_SIZE': '8M',
        'RCLONE_S3_ACCESS_KEY_ID': keys['access-key-id'], 'RCLONE_S3_SECRET_ACCESS_KEY': keys['secret-access-key'],
    }
    subprocess.run(['bash', '-o', 'pipefail', '-c', script], env=environment, check=True)


def main(name: str, gibibytes: str = '') -> None:
    if name == 'grow':
        grow(float(gibibytes))
        return
    repository = Repository(configured('backup', workers=container_limits.workers()))
    size = data_directory.packed_size(DATA)
    tasks = {
        'upload': lambda: repository.add(BACKUPS + '20000101T000000Z', data_directory.pack(DATA), {}, size, str(DATA.parent)),
        'download': lambda: data_directory.unpack(repository.open(repository.names(BACKUPS)[0]), COPY),
        'piped-upload': lambda: piped(repository.store, UPLOAD),
        'piped-download': lambda: piped(repository.store, DOWNLOAD),
    }
    timing.measure(tasks[name], size)
    if name.endswith('download'):
        if data_directory.packed_size(COPY) != size or not filecmp.cmp(TABLE, max(COPY.iterdir()), shallow=False):
            sys.exit('the download differs from the data')
        shutil.rmtree(COPY)


main(*sys.argv[1:])
