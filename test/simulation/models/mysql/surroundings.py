"""Replaces what MySQL's programs use of their surroundings: the `mysql` client, files, threads and the clock."""
from __future__ import annotations

import concurrent.futures
import contextlib
import os
import time
import types
from typing import Any, Callable, TypeVar

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.engine.member import password_rotation, signals
from cdk8s_patterns.mysql import bootstrap_marker, group, requirements, sql
from cdk8s_patterns.mysql.controller import engine, provisioning
from cdk8s_patterns.mysql.member import actor, bootstrap_gate, given_up_data, settings, shutdown
from simulation.models.mysql import statements
from simulation.models.mysql.server import Operation, Server
from simulation.process import Process
from simulation.seams import replace
from simulation.world import API, current

# The last one is a paused process, shorter than the sidecar's liveness probe allows.
DELAYS = (0, 0, 1.5, 3, 4.5, 12)

T = TypeVar('T')


def install() -> None:
    request, sleep = kube_api.call, time.sleep

    def pause(seconds: float) -> None:
        Process.current.pause(current().now + seconds) if Process.current else sleep(seconds)

    def call(method: str, path: str, body: Any = None, content_type: str = 'application/json',
             timeout: float = 5) -> Any:
        if Process.current is None:
            return request(method, path, body, content_type, timeout)
        return from_member(Process.current, API, lambda: request(method, path, body, content_type, timeout), timeout)

    replace(time, sleep=pause)
    replace(signals, pause=pause)
    replace(kube_api, call=call)
    replace(sql, run=run)
    replace(sql.Session, line=line)
    replace(group, declared=lambda: pod().declared(),
            os=types.SimpleNamespace(environ={'REPLICATION_PASSWORD': 'secret'}))
    replace(bootstrap_marker, uuid=types.SimpleNamespace(uuid4=lambda: model().uuid()))
    replace(actor, ThreadPoolExecutor=Executor, Renewal=lambda: types.SimpleNamespace(on_change=lambda act: None))
    replace(settings, ON_TRIAL=Flag(settings.ON_TRIAL))
    replace(bootstrap_gate, CONFIG=Flag(bootstrap_gate.CONFIG))
    replace(given_up_data, WAS_MEMBER=Flag(given_up_data.WAS_MEMBER))
    replace(engine, lacks_password=lambda *_: False)
    replace(password_rotation, load=lambda variables: None)
    replace(requirements, lacking=list)
    replace(provisioning, provision=provision)
    path = types.SimpleNamespace(exists=lambda file: file in files(file),
                                 isdir=lambda _: pod().pod.volume.data is not None, dirname=str)
    replace(shutdown, os=types.SimpleNamespace(
        path=path, remove=lambda file: files(file).remove(file),
        open=ignore, fsync=ignore, close=ignore, O_RDONLY=os.O_RDONLY))
    vars(shutdown)['open'] = create


def model() -> Any:
    return current().model


def pod() -> Any:
    assert Process.current
    return Process.current.owner


def provision(query: Callable[[str], str], databases: list[dict], _declared: list[dict]) -> None:
    query(''.join('create database %s;' % database['name'] for database in databases))


def ignore(*_: object) -> None:
    pass


def files(path: str) -> set[str]:
    data = pod().pod.volume.data
    return pod().files if path.startswith('/run/') else data.files if data else set()


def create(path: str, mode: str) -> contextlib.AbstractContextManager:
    files(path).add(path)
    return contextlib.nullcontext(types.SimpleNamespace(fileno=ignore))


class Flag:
    """An empty file of the pod that is running."""

    def __init__(self, path: object) -> None:
        self.path = str(path)

    def exists(self) -> bool:
        return self.path in pod().files

    def touch(self) -> None:
        pod().files.add(self.path)


class Executor:
    """The sidecar's thread for a clone."""

    def __init__(self, threads: int) -> None:
        pass

    def submit(self, function: Callable[..., object], *arguments: object) -> concurrent.futures.Future:
        future: concurrent.futures.Future = concurrent.futures.Future()

        def work() -> None:
            try:
                future.set_result(function(*arguments))
            except OSError as error:
                future.set_exception(error)
            model().changes += 1
        pod().sidecar.append(pod().spawn(work))
        return future


def from_member(process: Process, target: str, perform: Callable[[], T], timeout: float) -> T:
    """A call of a member. The other members run while it is under way."""
    world, simulated = current(), model()
    process.check_alive()
    if not world.connected(process.owner.name, target):
        wait(timeout)
        raise TimeoutError('timed out')
    if not (simulated.jitter and world.random.random() < simulated.jitter):
        return perform()
    glitch = world.random.choice(('late', 'stale', 'failed', 'failed but applied') if world.noise
                                 else ('late', 'stale'))
    world.count('glitch of a member, ' + glitch)
    world.note('GLITCH %s: %s to %s' % (glitch, process.owner.name, target))
    if glitch == 'late':
        process.pause(world.now + world.random.choice(DELAYS))
    if glitch != 'failed':
        result = perform()
    if glitch.startswith('failed'):
        simulated.changes += 1
        raise ConnectionResetError('connection reset by peer')
    if glitch == 'stale':
        process.pause(world.now + world.random.choice(DELAYS))
    return result


def wait(seconds: float, condition: Callable[[], bool] | None = None) -> None:
    if Process.current is None:
        current().time_out(seconds)
    Process.current.pause(current().now + seconds, condition)


def line(session: sql.Session, text: str, timeout: float = 4) -> str:
    if not hasattr(session, 'host'):
        hosts = [word[len('--host='):] for word in session.start() if word.startswith('--host=')]
        vars(session)['host'] = hosts[0] if hosts else None
    return run(text, vars(session)['host'], timeout)


def run(text: str, host: str | None = None, timeout: float | None = 4, user: str = '', passwords: object = None) -> str:
    process, seconds = Process.current, timeout or float('inf')
    name = host.partition('.')[0] if host else pod().name

    def perform() -> str:
        owner = model().owner(name) if host else pod()
        if owner is None or owner.server is None or not owner.server.is_alive:
            raise OSError('ERROR 2002 (HY000): Can\'t connect to the MySQL server (111)')
        return execute(owner.server, text, seconds)

    if process is None:
        return current().call(name, 'sql ' + ' '.join(text.split()[:2])[:24], perform, seconds)
    return from_member(process, name, perform, min(seconds, actor.CONNECT_SECONDS))


def execute(server: Server, text: str, seconds: float) -> str:
    output = ''
    for handler, arguments in statements.parse(text):
        if server.is_frozen:
            wait(seconds, lambda: not server.is_frozen or not server.is_alive)
        if server.is_frozen or not server.is_alive:
            raise OSError('no response')
        result = handler(server, *arguments)
        if isinstance(result, Operation):
            await_end(server, result, seconds)
        elif result is not None:
            output = result
    return output


def await_end(server: Server, operation: Operation, seconds: float) -> None:
    server.tick()
    if not operation.is_done:
        wait(seconds, lambda: operation.is_done or not server.is_alive)
    if operation.error or not operation.is_done or not server.is_alive:
        raise operation.error or OSError('ERROR 2013 (HY000): Lost connection to MySQL server during query')
