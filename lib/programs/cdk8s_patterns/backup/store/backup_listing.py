"""The argument `list` of a backup Job's program: prints what a path holds, as one line of JSON. It writes nothing."""
import json
import sys
import time
from typing import Callable, List, NoReturn

from .object_store import CONFIG, Store


def timestamp(seconds: float) -> str:
    return time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(seconds))


def run(arguments: List[str], read: Callable[[Store], dict]) -> NoReturn:
    """`arguments`: those after `list`. `read` returns `backups`, `windows` and `problems`."""
    prop, code = arguments[0] if arguments else 'backup', 0
    result: dict = {'path': '', 'backups': [], 'windows': [], 'problems': []}
    try:
        with open(CONFIG, 'rb') as file:
            facts = json.load(file).get(prop)
        if not isinstance(facts, dict):
            raise OSError('the cluster has no %s' % prop)
        result['path'] = facts['location']['path']
        store = Store(facts['location'], attempts=2)
        result.update(read(store))
        if not result['backups']:
            result['problems'].append(store.without_backups())
        elif all('problem' in backup for backup in result['backups']):
            result['problems'].append('no backup can be read')
            code = 1
    except OSError as error:
        result['problems'], code = [str(error)], 1
    print(json.dumps(result), flush=True)
    sys.exit(code)
