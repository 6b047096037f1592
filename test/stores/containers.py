"""Runs programs in the Debian tree of .ci/stores. All share the loopback interface, and a hosts file instead of DNS."""
import functools
import os
import shutil
import socket
import subprocess
import time
from pathlib import Path

import local_servers

WORK = Path(os.environ['STORES_WORK'])
# Has the logs of the last run.
RUN = WORK / 'run'
CERTIFICATE, KEY = RUN / 'tls' / 'ca.crt', RUN / 'tls' / 'tls.key'
# pgBackRest gets the name of STS from the region.
HOSTS = ['localhost', 'ceph.test', 'acme.blob.azurite.test', 'gcs.test', 'tokens.test', 's3.moto.test',
         'backups.s3.moto.test', 'minio.test', 'sts.moto.test', 'sts.eu-central-1.amazonaws.com']
MEMBER = ['orders-0.orders-headless.shop.svc', 'orders-0.shop.svc', 'orders-0', 'orders-headless.shop.svc']
USERS = {'root': 0, 'postgres': 26, 'server': 999, 'tool': 10001}
# Where the public images have their programs.
LINKS = {'usr/pgsql-18': '/usr/lib/postgresql/18', 'opt/rabbitmq/sbin': '/usr/lib/rabbitmq/bin'}
PATH = '/usr/local/bin:/usr/sbin:/usr/bin'
# Only a failing test waits this long.
TIMEOUT_SECONDS = 400


@functools.cache
def prepare():
    assert [name for _, name in socket.if_nameindex()] == ['lo'], 'run .ci/stores, which isolates the network'
    for name in [name for name in os.environ if name.lower().endswith('_proxy')]:
        del os.environ[name]
    for link, target in LINKS.items():
        (WORK / 'debian' / link).parent.mkdir(exist_ok=True)
        subprocess.run(['ln', '-sfT', target, WORK / 'debian' / link], check=True)
    shutil.rmtree(RUN, ignore_errors=True)
    KEY.parent.mkdir(parents=True)
    (RUN / 'hosts').write_text(''.join('127.0.0.1 %s\n' % name for name in HOSTS + MEMBER))
    (RUN / 'passwd').write_text(''.join('%s:x:%d:%d::/tmp:/bin/sh\n' % (name, n, n) for name, n in USERS.items()))
    (RUN / 'group').write_text(''.join('%s:x:%d:\n' % user for user in USERS.items()))
    names = 'subjectAltName=IP:127.0.0.1' + ''.join(',DNS:' + name for name in HOSTS)
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
                    '-subj', '/CN=stores', '-addext', names, '-keyout', KEY, '-out', CERTIFICATE],
                   check=True, capture_output=True)


def eventually(condition):
    """Checks about once a second, because a check can start a container."""
    return local_servers.eventually(lambda: time.sleep(1) or condition(), TIMEOUT_SECONDS)


def folder(path):
    """Returns a folder in which every user can write."""
    path.mkdir(parents=True, exist_ok=True)
    path.chmod(0o777)
    return path


class Container:
    def __init__(self, hostname, mounts, variables=None, user=0):
        mounts = {
            **{'/etc/' + name: RUN / name for name in ('hosts', 'passwd', 'group')},
            '/usr/local/bin/mysqlsh': Path(__file__).with_name('mysqlsh'), **mounts}
        for target in mounts:  # bwrap would create them only for root
            (WORK / 'debian' / target[1:]).parent.mkdir(parents=True, exist_ok=True)
        self.variables = {'PATH': PATH, 'HOSTNAME': hostname, 'LANG': 'C.UTF-8', **(variables or {})}
        self.prefix = [
            'bwrap', '--bind', WORK / 'debian', '/', '--dev', '/dev', '--proc', '/proc', '--chdir', '/',
            *(word for target in sorted(mounts) for word in ('--bind', mounts[target], target)), '--remount-ro', '/',
            '--unshare-pid', '--as-pid-1', '--unshare-ipc', '--unshare-uts', '--hostname', hostname,
            'setpriv', '--reuid=%d' % user, '--regid=%d' % user, '--clear-groups']

    def start(self, stack, command, log):
        """Restarts the container whenever it ends."""
        loop = ['sh', '-c', 'while :; do "$@"; sleep 2; done', '-', *self.prefix, *command]
        stack.callback(local_servers.kill, local_servers.start(loop, log, env=self.variables))

    def run(self, *command):
        """Returns the output, or raises it as OSError."""
        done = subprocess.run([*self.prefix, *command], env=self.variables, stdin=subprocess.DEVNULL, text=True,
                              capture_output=True, timeout=TIMEOUT_SECONDS)
        if done.returncode != 0:
            raise OSError(done.stdout + done.stderr)
        return done.stdout.strip()
