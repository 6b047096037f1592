"""Three members with the rendered agent and scripts, and the server in $VALKEY_PROGRAMS. Only Kubernetes is replaced."""
import base64
import contextlib
import json
import os
import secrets
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any, Callable, Optional
from unittest import mock

import local_servers
from cdk8s_patterns.valkey import member_status, resp
from cdk8s_patterns.valkey.controller import engine
from local_servers import NAMES, address_of, rendered

PROGRAMS = os.environ.get('VALKEY_PROGRAMS')
COMMANDS = {'agent': [sys.executable, 'agent.py'], 'server': ['sh', 'run.sh', 'server'], 'sentinel': ['sh', 'run.sh', 'sentinel']}
CALL_SECONDS = 60


class Member:
    def __init__(self, store: 'StoreTest', name: str) -> None:
        self.store, self.name, self.address = store, name, address_of(name)
        self.folder, self.pod = store.folder / name, store.folder / 'pods' / name
        self.etc, self.run, self.volume = (self.folder / part for part in ('etc', 'run', 'volume'))
        self.containers: dict[str, subprocess.Popen] = {}
        self.environment: dict[str, str] = {}
        self.etc.mkdir(parents=True)
        self.pod.mkdir(parents=True)
        server, sentinel, agent = store.ports
        local_servers.install(self.etc, rendered()['valkey']['small']['files'], {
            "'/data/'": "'%s/'" % self.volume, '/run/valkey': str(self.run), '/etc/valkey': str(self.etc),
            '/etc/backup': str(self.folder / 'backup'), '/dev/termination-log': str(self.folder / 'termination-log'),
            '6379, 26379': '%d, %d' % (server, sentinel), 'PORT = 9121': 'PORT = %d' % agent,
            r"\('unixsocket',": r"('bind', ALL_ADDRESSES), \g<0>", r'\* -::\*': self.address,
            r"\('', port\)": "('%s', port)" % self.address, r'socket\.has_dualstack_ipv6\(\)': 'False',
            'CACHE_RETURN_SECONDS = 60,': 'CACHE_RETURN_SECONDS = 5,', 'MEASURE_SECONDS = 5': 'MEASURE_SECONDS = 0.5',
            'REWRITE_RETRY_SECONDS = 60': 'REWRITE_RETRY_SECONDS = 2'})
        shutil.copy(Path(__file__).with_name('kube_api_in_files.py'), self.etc / 'common.kube_api.py')

    def configure(self, size: str) -> None:
        (self.etc / 'new').write_text(rendered()['valkey'][size]['files']['config.json'])
        (self.etc / 'new').replace(self.etc / 'config.json')

    def start(self) -> None:
        """Starts a new pod, with the memory of its configuration."""
        shutil.rmtree(self.run, ignore_errors=True)
        self.run.mkdir()
        self.volume.mkdir(exist_ok=True)
        memory = json.loads((self.etc / 'config.json').read_text())['memory']
        self.environment = {**os.environ, 'PATH': '%s:%s' % (PROGRAMS, os.environ['PATH']), 'HOSTNAME': self.name, 'POD_UID': self.name,
                            'OBJECTS': str(self.store.folder), 'VALKEY_MEMORY_LIMIT': str(memory)}
        for container in COMMANDS:
            self.start_container(container)

    def start_container(self, name: str) -> None:
        self.containers[name] = local_servers.start(COMMANDS[name], self.folder / (name + '.log'), cwd=self.etc, env=self.environment)

    def restart_ended_containers(self) -> None:
        for name, process in self.containers.items():
            if process.poll() is not None:
                self.start_container(name)

    def kill(self) -> None:
        while self.containers:
            local_servers.kill(self.containers.popitem()[1])
        for marker in self.pod.iterdir():
            marker.unlink(missing_ok=True)

    def evict(self) -> None:
        (self.pod / 'terminating').touch()
        subprocess.run(['sh', 'stop.sh'], cwd=self.etc, check=True)
        self.kill()

    def status(self) -> dict:
        status = member_status.fetch(self.address)
        if status is None:
            raise OSError(self.name + ' doesn\'t respond')
        return status

    def connect(self) -> contextlib.closing:
        return contextlib.closing(resp.Client((self.address, self.store.ports[0]), 'orders', self.store.password, CALL_SECONDS))

    def call(self, *words: Any) -> Any:
        """Runs a command as a client."""
        with self.connect() as client:
            return client.call(*words)

    def admin(self, *words: Any) -> Any:
        password = (self.run / 'agent-password').read_text()
        with contextlib.closing(resp.Client(str(self.run / 'server.sock'), 'agent', password, CALL_SECONDS)) as client:
            return client.call(*words)

    def info(self, field: str) -> str:
        return resp.info(self.admin('INFO'))[field]

    def pod_state(self) -> dict:
        message = self.folder / 'termination-log'
        return {'uid': self.name, 'ready': False, 'last_exit': message.read_text() if message.exists() else None}


@unittest.skipUnless(PROGRAMS, 'set VALKEY_PROGRAMS to the folder of valkey-server')
class StoreTest(unittest.TestCase):
    def setUp(self) -> None:
        super().setUp()
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        # the path of a socket is limited to about 100 bytes
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir='/tmp')))
        self.ports = local_servers.free_ports(3)
        stack.enter_context(mock.patch.object(member_status, 'PORT', self.ports[2]))
        self.members = [Member(self, name) for name in NAMES]
        for member in self.members:
            stack.callback(member.kill)
            self.put('services/' + member.name, {'spec': {'clusterIP': member.address}})
        self.put('statefulsets/orders', {'metadata': {}, 'spec': {'replicas': len(NAMES)}})
        self.generate_secrets()
        self.controller = engine.Engine('shop')

    def put(self, key: str, content: dict) -> None:
        (self.folder / key).parent.mkdir(exist_ok=True)
        (self.folder / key).write_text(json.dumps(content))

    def generate_secrets(self) -> None:
        self.password = secrets.token_hex(8)
        self.system = {user + '-password': secrets.token_hex(8) + ' "ü' for user in ('backup', 'replication', 'sentinel')}
        for name, entries in (('system', self.system), ('account-orders', {'username': 'orders', 'password': self.password})):
            data = {key: base64.b64encode(value.encode()).decode() for key, value in entries.items()}
            self.put('secrets/orders-' + name, {'metadata': {'resourceVersion': '1'}, 'data': data})

    def eventually(self, condition: Callable[[], Any]) -> Any:
        """Acts as the kubelet meanwhile."""
        def check() -> Any:
            for member in self.members:
                member.restart_ended_containers()
            return condition()
        try:
            return local_servers.eventually(check)
        except AssertionError as error:
            logs = ['%s:\n%s' % (log, log.read_text(errors='replace')[-1000:]) for log in sorted(self.folder.glob('*/*.log'))]
            raise AssertionError('\n'.join([str(error), *logs])) from None

    def start(self) -> list[Member]:
        for member in self.members:
            if not member.containers:
                member.start()
        return self.healthy(self.members)

    def healthy(self, members: list[Member]) -> list[Member]:
        """Waits until the controller finds these members healthy, and returns them with the primary first."""
        def primary() -> Optional[str]:
            seen = self.observe()
            statuses = [seen['members'][one.name] for one in members]
            labelled = [one.name for one in members if (one.pod / 'primary').exists()]
            is_healthy = all(self.controller.healthy(one) and one['position'] and one['members'] == len(NAMES) for one in statuses)
            return seen['leader'] if is_healthy and labelled == [seen['leader']] else None
        name = self.eventually(primary)
        return sorted(members, key=lambda one: one.name != name)

    def observe(self) -> dict:
        pods = {one.name: one.pod_state() for one in self.members}
        with mock.patch.object(engine.declaration, 'hosts', return_value={name: address_of(name) for name in NAMES}):
            return {**self.controller.observe({}, pods), 'pods': pods}

    def problems(self, size: str = 'small') -> dict[str, Any]:
        return {one.reason: one for one in self.controller.problems(rendered()['valkey'][size]['want'], self.observe())}

    def write(self, primary: Member, keys: int, size: int = 10) -> None:
        """Waits for a replica, which could otherwise exceed its buffer on a busy machine."""
        value = secrets.token_urlsafe(size)[:size]
        with primary.connect() as client:
            for number in range(keys):
                self.eventually(lambda key=number: client.call('SET', key, value) and client.call('WAIT', 1, 10000))

    def start_with_keys(self, keys: int) -> list[Member]:
        members = self.start()
        self.write(members[0], keys)
        self.eventually(lambda: all(one.call('DBSIZE') == keys and one.info('aof_rewrite_in_progress') == '0' for one in members))
        return members

    def stop(self) -> None:
        for member in self.members:
            member.kill()
