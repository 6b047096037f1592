"""Keeps the parameters of a member within its own pod's memory. A raised limit reaches config.json at once, and the pods one at a time."""
import json
import os
from typing import Any

import files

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
