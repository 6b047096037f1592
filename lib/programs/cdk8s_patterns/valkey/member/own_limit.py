"""Keeps the parameters of a member within its own pod's memory. A raised limit reaches config.json at once, and the pods one at a time."""
import json
import os
from typing import Any, Optional

from ..member_status import Status
from . import files

LIMIT = 'VALKEY_MEMORY_LIMIT'
FITTING = files.RUN + 'fitting.json'
SIZED = ('maxmemory', 'repl-backlog-size', 'client-output-buffer-limit')


def read_config() -> Any:
    """Returns config.json. If it is for larger pods, the sizes are the last that have fitted this one."""
    config = files.read_json(files.CONFIG)
    if config is None or LIMIT not in os.environ or 'memory' not in config:
        return config
    parameters, share = config['parameters'], int(os.environ[LIMIT]) / config['memory']
    fitting = files.read_json(FITTING)
    if share < 1:
        fitting = fitting or {'maxmemory': str(int(int(parameters['maxmemory']) * share))}
        return {**config, 'parameters': {**parameters, **fitting}}
    sizes = {name: parameters[name] for name in SIZED}
    if sizes != fitting:
        files.write(FITTING, json.dumps(sizes))
    return config


def of_pod() -> int:
    """Returns the memory limit, or 0 if it isn't known."""
    return int(os.environ.get(LIMIT, 0))


def ceiling(limit: int, members: list[Status]) -> Optional[int]:
    """Returns the `maxmemory` of smaller pods. A replica ignores its own, and takes all that a larger primary has."""
    return min((one['maxmemory'] for one in members if 0 < one['memory_limit'] < limit), default=None)


def capped(parameters: dict[str, str], most: Optional[int]) -> dict[str, str]:
    if most is None or int(parameters['maxmemory']) <= most:
        return parameters
    return {**parameters, 'maxmemory': str(most)}
