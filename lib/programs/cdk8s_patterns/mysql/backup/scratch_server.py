"""A temporary server without network access, for a copy of the data."""
import contextlib
import secrets
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Iterator

from ...backup import container_limits
from .. import sql

OPTIONS = (
    '--skip-networking', '--loose-mysqlx=OFF', '--secure-file-priv=NULL', '--loose-innodb-numa-interleave=OFF', '--plugin-load-add=mysql_clone.so',
    '--performance-schema=OFF', '--innodb-buffer-pool-instances=1', '--innodb-log-buffer-size=16M', '--max-connections=10',
    # the copy must get no transactions of its own
    '--skip-log-bin', '--gtid-mode=ON', '--enforce-gtid-consistency=ON', '--event-scheduler=OFF', '--skip-replica-start',
    # the applier silently skips transactions with the server's own ID
    '--server-id=4294967295', '--relay-log=relay', '--max-allowed-packet=1G',
    # an interrupted run starts from the beginning
    '--innodb-flush-log-at-trx-commit=0', '--innodb-doublewrite=OFF',
)
# The buffer pool gets half of the memory beyond this.
RESERVED_MEBIBYTES, MIN_POOL_MEBIBYTES = 1024, 64
# The deadline of the Job, or the startup probe, ends a statement that hangs.
STATEMENT_SECONDS = 7 * 86400


class DoesNotStart(OSError):
    """The server has exited before it accepted connections."""


class ScratchServer:
    def __init__(self, data: Path, options: dict) -> None:
        """`options`: those that the data requires, by name."""
        pool = max((container_limits.mebibytes() - RESERVED_MEBIBYTES) // 2, MIN_POOL_MEBIBYTES)
        self.command = ['mysqld', '--no-defaults', '--datadir=%s' % data, '--tmpdir=%s' % data.parent, *OPTIONS,
                        '--innodb-buffer-pool-size=%dM' % pool, *('--%s=%s' % option for option in options.items())]

    def initialize(self) -> None:
        subprocess.run([*self.command, '--initialize-insecure'], check=True)

    @contextlib.contextmanager
    def running(self) -> Iterator['ScratchServer']:
        """Starts the server, and shuts it down cleanly. Root gets a random password, which a member replaces when it starts."""
        password = secrets.token_hex()
        with tempfile.TemporaryDirectory() as folder:
            socket, init = Path(folder, 'socket'), Path(folder, 'init.sql')
            init.write_text("ALTER USER 'root'@'localhost' IDENTIFIED BY '%s';\n" % password)
            # one session, because replayed transactions may change the password
            self.session = sql.Session(lambda: sql.command(str(socket), sql.ROOT, 600), sql.ROOT, {'SUPERUSER_PASSWORD': password})
            pid = Path(folder, 'pid')
            process = subprocess.Popen([*self.command, '--socket=%s' % socket, '--init-file=%s' % init, '--pid-file=%s' % pid])
            try:
                while not (socket.exists() and pid.exists()):
                    if process.poll() is not None:
                        raise DoesNotStart('the server doesn\'t start on the copy of the data: see the log')
                    time.sleep(0.2)
                yield self
                process.terminate()
                if process.wait() != 0:
                    raise OSError('the server on the copy of the data exited with %d: see the log' % process.returncode)
            finally:
                self.session.end()
                process.kill()
                process.wait()

    def value(self, query: str) -> str:
        return self.session.line(query, STATEMENT_SECONDS)

    def rows(self, statements: str) -> list[str]:
        """Runs statements, and returns the lines of their output."""
        end = secrets.token_hex()
        output = self.value("%s; select '%s'" % (statements, end))
        while not output.endswith(end):
            output += '\n' + self.session.read(time.monotonic() + STATEMENT_SECONDS)
        return output.splitlines()[:-1]

    def executed(self) -> str:
        return ''.join(self.rows('select @@global.gtid_executed'))
