"""Replaces what all programs use of their surroundings: the clock, randomness, the environment, threads and the API server."""
from __future__ import annotations

import collections
import functools
import importlib
import io
import logging  # noqa: F401 (it reads the clock when it is imported)
import os
import secrets
import sys
import time
from pathlib import Path
from typing import Any, Callable

from simulation import shortcuts, watch
from simulation.api_server import NAMESPACE
from simulation.loader import MutatedModule, Mutation
from simulation.world import EPOCH, World


def install(engine: str, mutation: Mutation | None) -> None:
    """Call it before any program is imported: some bind these functions as default arguments."""
    if mutation:
        sys.meta_path.insert(0, MutatedModule(engine, mutation))
    replace(time, time=lambda: EPOCH + World.active.now, monotonic=lambda: World.active.now,
            sleep=lambda seconds: World.active.sleep(seconds))
    replace(secrets, token_hex=token, token_urlsafe=token, token_bytes=lambda size=32: token(size).encode()[:size])
    replace(os, environ={})
    replace(importlib.import_module('cdk8s_patterns.common.logger'), write=log)
    replace(importlib.import_module('cdk8s_patterns.common.kube_api'), call=call, read=lambda file: NAMESPACE if file == 'namespace' else 'token')
    replace(importlib.import_module('cdk8s_patterns.common.reports'), copies=ReportCopies())
    watches = importlib.import_module('cdk8s_patterns.common.watches')
    replace(watches.Watch, launch=watch.launch, is_unchanged=watch.is_unchanged)
    replace(importlib.import_module('cdk8s_patterns.engine.member.peers'), own_uid=own_uid)
    scale_down = importlib.import_module('cdk8s_patterns.engine.scale_down')
    replace(scale_down, is_force_deleted=functools.partial(check_force_deletion, scale_down.is_force_deleted))
    shortcuts.install()
    replace(importlib.import_module('cdk8s_patterns.engine.observation'), poll=lambda function, hosts: World.active.poll(function, hosts))
    vars(importlib.import_module('cdk8s_patterns.engine.controller.declaration')).update(open=lambda path: io.StringIO(content(path)))


class ReportCopies(collections.UserDict):
    """A variable of reports.py, of which each process has its own."""

    def __init__(self) -> None:
        pass

    @property
    def data(self) -> dict:  # type: ignore[override]
        world = World.active
        pod = world.cluster.running.get(world.actor)
        server = pod and pod.server
        if world.actor not in world.report_copies or world.report_copies[world.actor][0] is not server:
            world.report_copies[world.actor] = (server, {})
        return world.report_copies[world.actor][1]


@functools.cache
def content(path: str) -> str:
    return Path(path).read_text()


def replace(target: Any, **attributes: Any) -> None:
    """Fails if an attribute no longer exists, which would leave the real one in use under its new name."""
    for name, value in attributes.items():
        getattr(target, name)
        setattr(target, name, value)


def call(method: str, path: str, body: Any = None, content_type: str = 'application/json', timeout: float = 5) -> Any:
    return World.active.api.call(method, path, body, content_type, timeout)


def own_uid() -> str | None:
    """A member knows it only if its rendered pod has the variable."""
    pod = World.active.cluster.running[World.active.actor]
    variables = pod.variant.statefulset['spec']['template']['spec']['containers'][0]['env']
    return pod.uid if any(variable['name'] == 'POD_UID' for variable in variables) else None


def check_force_deletion(is_force_deleted: Callable[..., bool], me: str, leaving: dict[str, bool]) -> bool:
    """A hook that takes its pod for force-deleted skips what protects the clients."""
    result = is_force_deleted(me, leaving)
    if result and World.active.cluster.is_reachable(me):
        World.active.violate('force deletion', '%s takes its pod for force-deleted' % me)
    return result


def token(size: int = 32) -> str:
    return '%0*x' % (size * 2, World.active.random.getrandbits(size * 8))


def log(level: str, message: str) -> None:
    world = World.active
    if world.trace is not None:
        world.note('%s: %s' % (world.actor, message))
