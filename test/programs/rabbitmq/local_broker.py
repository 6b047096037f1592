"""Three servers from the folders in $RABBITMQ_PROGRAMS, with the rendered settings and scripts. start.sh doesn't run."""
import contextlib
import os
import secrets
import shutil
import subprocess
import tempfile
from pathlib import Path
from unittest import mock

import local_servers
from cdk8s_patterns.rabbitmq.controller import management
from local_servers import NAMES, TIMEOUT_SECONDS, address_of, eventually, rendered

PROGRAMS = os.environ.get('RABBITMQ_PROGRAMS')
# Little CPU time, and only the loopback interface.
ERLANG = '+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}'


class Member:
    def __init__(self, broker: 'Broker', name: str, port: int) -> None:
        self.broker, self.name, self.port = broker, name, port
        self.address, self.node = address_of(name), name + '@localhost'
        self.api = management.Management(self.address)
        self.folder = broker.folder / name
        folders = [self.folder / part for part in ('etc', 'run', 'volume', 'secret', 'passwords')]
        self.etc, self.home, self.volume, self.secret, self.passwords = folders
        for folder in (*folders, self.home / 'conf.d'):
            folder.mkdir(parents=True)
        for key, value in broker.system.items():
            (self.secret / key).write_text(value)
            (self.passwords / key).write_text(value)
        (self.home / '.erlang.cookie').touch(0o600)
        (self.home / '.erlang.cookie').write_text(broker.system['cookie'])
        (self.home / 'conf.d' / 'local.conf').write_text(
            'management.tcp.ip = %s\nmanagement.tcp.port = %d\ncollect_statistics_interval = 1000\n' % (self.address, broker.http))
        self.environment = {
            **broker.environment, 'HOME': str(self.home), 'HOSTNAME': name, 'POD_UID': 'uid-' + name,
            'RABBITMQ_NODENAME': self.node, 'RABBITMQ_DIST_PORT': str(port), 'RABBITMQ_MNESIA_BASE': str(self.volume / 'server'),
            'RABBITMQ_CONFIG_FILE': str(self.etc / 'rabbitmq.conf'), 'RABBITMQ_CONFIG_FILES': str(self.home / 'conf.d'),
            'RABBITMQ_ENABLED_PLUGINS_FILE': str(self.etc / 'enabled_plugins'), 'RABBITMQ_LOG_BASE': str(self.folder),
            'RABBITMQ_CONF_ENV_FILE': os.devnull, 'RABBITMQ_DEFAULT_USER': management.USER,
            'RABBITMQ_DEFAULT_PASS': broker.system['administrator']}
        self.configure('small')

    def configure(self, size: str) -> None:
        """The nodes share one epmd, so their names differ before the @."""
        first = self.broker.folder / NAMES[0]
        local_servers.install(self.etc, rendered()['rabbitmq'][size]['files'], {
            # member 0 evaluates these two
            r'''is_file\("'\$STOPPING'"''': '''is_file("%s/run/'${STOPPING##*/}'"''' % first,
            r'read_file\("/etc/member': 'read_file("%s/etc' % first,
            '/etc/member-system': str(self.secret), r'/etc/member\b': str(self.etc), '=/run/rabbitmq': '=%s' % self.home,
            '=/data': '=%s' % self.volume, '/dev/shm/system-passwords': str(self.passwords),
            r'rabbit@\$\(host "([^"]*)"\)': r'\1@localhost', r'"\$1\.\$DOMAIN"': '"127.0.1.$((${1##*-} + 1))"',
            r'api_get 127\.0\.0\.1': 'api_get ' + self.address, r'/15672"': '/%d"' % self.broker.http,
            r'tcp/\$\(host "\$1"\)/\$2': 'tcp/127.0.0.1/$2', 'SERVER=25672': 'SERVER=%d' % self.port,
            r'getent hosts "\$\(host "\$1"\)"': 'test -d "%s/$1"' % self.broker.folder, r'epmd -port \$EMPTY -kill': 'true',
            r'listeners\.tcp\.default = .*': 'listeners.tcp.default = %s:%d' % (self.address, self.broker.amqp),
            'peer_discovery_backend = k8s': r'\g<0>\ncluster_formation.k8s.seed_node = %s@localhost' % NAMES[0],
            r',\s*rabbitmq_prometheus': '', r'\nPAUSE_SECONDS=5': '\nPAUSE_SECONDS=0.5',
            'COMMAND_SECONDS=40': 'COMMAND_SECONDS=2', 'ASK_SECONDS=20': 'ASK_SECONDS=1', r'MOUNT_SECONDS=\d+': 'MOUNT_SECONDS=4'})

    def script(self, commands: str) -> list[str]:
        return ['bash', '-c', 'set -u; . ./broker.sh; ' + commands]

    def shell(self, commands: str) -> str:
        done = subprocess.run(self.script(commands), cwd=self.etc, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
        if done.returncode != 0:
            raise OSError(done.stdout + done.stderr)
        return done.stdout.strip()

    def evaluate(self, expression: str) -> str:
        (self.etc / 'expression').write_text(expression + '.')
        return self.shell('rabbitmqctl eval "$(<expression)"')

    def background(self, commands: str) -> subprocess.Popen:
        process = local_servers.start(self.script(commands), self.folder / 'output', cwd=self.etc, env=self.environment)
        self.broker.stack.callback(local_servers.kill, process)
        return process

    def start(self) -> None:
        self.server = self.background('. ./settings.sh; choose_settings; exec rabbitmq-server')

    def await_service(self) -> None:
        def is_in_service() -> bool:
            assert self.server.poll() is None, (self.folder / 'output').read_text()[-3000:]
            return bool(self.api.get('health', 'checks', 'is-in-service'))
        eventually(is_in_service)

    def lose_volume(self) -> None:
        local_servers.kill(self.server)
        shutil.rmtree(self.volume / 'server')


class Broker:
    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.stack = stack
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.system = {key: secrets.token_hex(16) for key in ('administrator', 'cookie')}
        epmd, self.amqp, self.http, *ports = local_servers.free_ports(3 + len(NAMES))
        self.environment = {
            'PATH': '%s:%s' % (PROGRAMS, os.environ['PATH']), 'LANG': 'C.UTF-8', 'ERL_EPMD_PORT': str(epmd), 'ERL_EPMD_ADDRESS': '127.0.0.1',
            'RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS': ERLANG, 'RABBITMQ_CTL_ERL_ARGS': ERLANG}
        stack.enter_context(mock.patch.dict(os.environ, ADMINISTRATOR_PASSWORD=self.system['administrator']))
        stack.enter_context(mock.patch.object(management, 'PORT', self.http))
        # a busy machine can exceed the controller's timeouts
        request = management.http_client.request
        stack.enter_context(mock.patch.object(management.http_client, 'request', lambda *arguments, **options: request(
            *arguments, **{**options, 'timeout': management.LONG_SECONDS})))
        self.members = first, *others = [Member(self, name, port) for name, port in zip(NAMES, ports)]
        first.background('exec epmd')
        eventually(lambda: first.shell('epmd -names'))
        for members in ([first], others):
            for member in members:
                member.start()
            for member in members:
                member.await_service()
