"""Real servers on the loopback interface, for the tests of the import."""
import os
import pathlib
import socket
import subprocess
import tempfile

PROGRAMS = os.environ.get('POSTGRES_PROGRAMS', '')
SOURCE_PROGRAMS = os.environ.get('POSTGRES_SOURCE_PROGRAMS', PROGRAMS)
PASSWORD = "it's a \\ secret"


class Server:
    def __init__(self, clean_up, programs, *settings, primary=None):
        folder = tempfile.TemporaryDirectory()
        clean_up(folder.cleanup)
        self.clean_up, self.programs, self.folder, self.data = clean_up, programs, pathlib.Path(folder.name), folder.name + '/data'
        with socket.create_server(('127.0.0.1', 0)) as free:
            self.port = str(free.getsockname()[1])
        (self.folder / 'password').write_text(PASSWORD)
        if primary:
            self.run('pg_basebackup', '-NR', '-c', 'fast', '-d', primary.local('postgres'), '-D', self.data)
        else:
            self.run('initdb', '-N', '-U', 'postgres', '-E', 'UTF8', '--locale=C', '--auth-host=md5', '--auth-local=trust',
                     '--pwfile=%s/password' % self.folder, '-D', self.data)
        with open(self.data + '/postgresql.conf', 'a') as file:
            file.write('\n'.join(('wal_retrieve_retry_interval = 200', *settings, '')))
        self.control('start')
        clean_up(self.control, 'stop', check=False)
        self.major = int(self.sql('postgres', 'show server_version_num')) // 10000

    def run(self, program, *arguments, check=True, **options):
        done = subprocess.run([os.path.join(self.programs, program), *arguments], capture_output=True, text=True, **options)
        if check and done.returncode:
            raise OSError(done.stderr)
        return done.stdout.strip()

    def control(self, action, check=True):
        self.run('pg_ctl', action, '-m', 'immediate', '-D', self.data, '-l', '%s/log' % self.folder,
                 '-o', '-F -h 127.0.0.1 -p %s -k %s' % (self.port, self.folder), check=check)

    def local(self, database, user='postgres'):
        return 'host=%s port=%s dbname=%s user=%s' % (self.folder, self.port, database, user)

    def sql(self, database, text, user='postgres'):
        return self.run('psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', '-v', 'password=' + PASSWORD, self.local(database, user), input=text)

    def binding(self, database, user):
        return {'folder': str(self.folder), 'parameters': {'host': '127.0.0.1', 'port': self.port, 'dbname': database, 'user': user}}

    def replica(self, *settings):
        return Server(self.clean_up, self.programs, *settings, primary=self)

    def fail_over(self, replica):
        """The replica gets the address of this server, with what it has received."""
        self.control('stop')
        replica.control('stop', check=False)
        self.data = replica.data
        self.control('start')
        self.control('promote')
