"""A session of `psql` or `mysql`: the images of the engines have no common driver for Python."""
import os
import select
import subprocess
from typing import Any, Dict, List, Tuple

END = b'end of result\n'


def command_of(settings: dict) -> Tuple[List[str], Dict[str, str]]:
    """Returns the command and its variables. Both clients exit at the first error, and use TLS if the server has it."""
    address = ['--host=%(host)s' % settings, '--port=%(port)d' % settings]
    if settings['product'] == 'mysql':
        options = ['--user=' + settings['user'], '--database=' + settings['database'], '--batch', '--skip-column-names', '--unbuffered']
        return ['mysql', '--no-defaults', *address, *options, '--skip-reconnect'], {'MYSQL_PWD': settings['password']}
    return [settings['psql'], *address, '--no-psqlrc', '--quiet', '--no-align', '--tuples-only', '--set=ON_ERROR_STOP=1'], {
        'PGUSER': settings['user'], 'PGPASSWORD': settings['password'], 'PGDATABASE': settings['database'],
        'PGOPTIONS': '-c client_min_messages=warning',
    }


class SqlClient:
    def __init__(self, settings: dict, timeout: float) -> None:
        command, variables = command_of(settings)
        self.table, self.timeout = settings['ledger'], timeout
        self.process: Any = subprocess.Popen(
            command, env={**os.environ, **variables}, bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        try:
            self.execute('set autocommit = 1' if settings['product'] == 'mysql' else 'select 1')
        except OSError:
            self.close()
            raise

    def create(self) -> None:
        self.execute('create table if not exists %s (id bigint primary key)' % self.table)

    def write(self, number: int) -> None:
        # PostgreSQL only warns if it has committed without a synchronous standby
        warning = self.execute('insert into %s values (%d)' % (self.table, number))
        if warning:
            raise OSError(warning)

    def read(self) -> dict:
        return {'numbers': [int(line) for line in self.execute('select id from ' + self.table).splitlines()]}

    def execute(self, statement: str) -> str:
        self.process.stdin.write(b"%s;\nselect '%s';\n" % (statement.encode(), END.strip()))
        output = bytearray()
        while not output.endswith(END):
            if not select.select([self.process.stdout], [], [], self.timeout)[0]:
                raise OSError('no response within %g s' % self.timeout)
            piece = self.process.stdout.read(1 << 16)
            if not piece:
                raise OSError(output.decode(errors='replace').strip() or 'the client has exited')
            output += piece
        return output[:-len(END)].decode(errors='replace')

    def close(self) -> None:
        with self.process:
            self.process.kill()
