"""Replaces what Valkey's programs use of their surroundings: sockets, files and the clock of the preStop hook."""
from __future__ import annotations

import time
from typing import Any, Callable, Hashable

from cdk8s_patterns.valkey import member_status, resp
from cdk8s_patterns.valkey.member import acl, aof, files, sentinel, server, space
from simulation.process import Process
from simulation.seams import replace
from simulation.shortcuts import SIZE
from simulation.world import CONTROLLER, World, current

QUERIES = ('PRIMARY', 'REPLICAS', 'SENTINELS', 'CKQUORUM')
SLAVES = ['slave%d' % number for number in range(7)]
TRACED = {'REPLICAOF', 'FAILOVER', 'SHUTDOWN', 'replica-priority', 'min-replicas-to-write', 'bind', 'quorum'}


def install() -> None:
    sleep = time.sleep

    def pause(seconds: float) -> None:
        Process.current.pause(current().now + seconds) if Process.current else sleep(seconds)

    replace(time, sleep=pause)
    replace(resp, Client=Client)
    replace(member_status, fetch=fetch)
    replace(aof, trim=lambda manifest: 0)
    replace(space, remove_unfinished=lambda: None)
    replace(files, read=lambda path: pod().folder_of(path).get(path), exists=lambda path: path in pod().folder_of(path),
            write=write, remove=lambda path: pod().folder_of(path).pop(path, None))
    install_shortcuts()


def install_shortcuts() -> None:
    """Only for speed: INFO isn't formatted and parsed again, and the results of pure functions are kept."""
    replace(resp, info=lambda fields: fields)
    replace(acl, of_server=cached(acl.of_server, as_text), of_sentinel=cached(acl.of_sentinel, as_text))
    replace(server, replicas=cached(server.replicas, lambda info: tuple([info[name] for name in SLAVES if name in info])))
    replace(sentinel.Sentinel, state=cached(sentinel.Sentinel.state, lambda one: files.read(one.path + '.conf')))


def as_text(*arguments: object) -> str:
    return repr(arguments)


def cached(function: Callable[..., Any], key_of: Callable[..., Hashable]) -> Callable[..., Any]:
    known: dict[Hashable, Any] = {}

    def call(*arguments: Any) -> Any:
        key = key_of(*arguments)
        if key not in known:
            if len(known) > SIZE:
                known.clear()
            known[key] = function(*arguments)
        return known[key]
    return call


def model() -> Any:
    return current().model


def pod() -> Any:
    """That of the agent that is running."""
    if Process.current:
        Process.current.check_alive()
    return World.active.model.acting  # type: ignore[attr-defined]


def write(path: str, content: str) -> None:
    pod().folder_of(path)[path] = content
    model().changes += path.startswith(files.RUN)


class Client:
    """The connection to the server or to the Sentinel in the same pod."""

    def __init__(self, address: str, *login: str) -> None:
        self.kind = address[len(files.RUN):-len('.sock')]

    def call(self, *words: resp.Word) -> Any:
        daemon = pod().daemons.get(self.kind)
        if daemon is None or daemon.is_frozen:
            raise TimeoutError('timed out') if daemon else ConnectionRefusedError('connection refused')
        if words[0] == 'INFO':
            return daemon.execute('INFO')
        if not (words[0] == 'SENTINEL' and words[1] in QUERIES):
            model().changes += 1
            if set(words) & TRACED:
                current().note('%s: %s' % (daemon.name, ' '.join(map(str, words))))
        return daemon.execute(*map(str, words))


def fetch(host: str | None) -> member_status.Status | None:
    """The controller uses DNS names, and agents the addresses of Services."""
    world = current()
    if world.actor == CONTROLLER:
        name = (host or '').partition('.')[0]
        try:
            return world.call(name, 'GET /status', lambda: status(world.cluster.running[name].server), member_status.TIMEOUT_SECONDS)
        except OSError:
            return None
    if world.noise and world.chance(world.noise):
        world.note('GLITCH failed: %s to %s' % (world.actor, host))
        return None
    return status(model().reach(pod(), host))


def status(owner: Any) -> member_status.Status | None:
    return owner.agent.status() if owner and owner.agent else None
