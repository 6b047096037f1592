"""Caches of the programs' pure functions, which get the same arguments in nearly every loop. They change no result."""
from __future__ import annotations

import base64
import copy
import functools
import importlib
import marshal
import urllib.parse
from typing import Any, Callable

SIZE = 512


def install() -> None:
    """Call it before the programs are imported that bind these names."""
    password_rules = importlib.import_module('cdk8s_patterns.engine.password_rules')
    for module, name in ((base64, 'b64decode'), (urllib.parse, 'quote'), (password_rules, 'violation')):
        setattr(module, name, functools.lru_cache(SIZE)(getattr(module, name)))
    derived_keys = importlib.import_module('cdk8s_patterns.credentials.derived_keys')
    for name in ('stale', 'stale_urls'):
        setattr(derived_keys, name, by_value(getattr(derived_keys, name)))
    copy.deepcopy = functools.partial(copy_json, copy.deepcopy)


def by_value(function: Callable[..., Any]) -> Callable[..., Any]:
    """For arguments that are flat dictionaries or strings, and a result that no caller changes."""
    @functools.lru_cache(SIZE)
    def cached(*arguments: Any) -> Any:
        return function(*[one if isinstance(one, str) else dict(one) for one in arguments])
    return lambda *arguments: cached(*[one if isinstance(one, str) else tuple(one.items()) for one in arguments])


def copy_json(deepcopy: Callable[..., Any], value: Any, *memo: Any) -> Any:
    try:
        return marshal.loads(marshal.dumps(value))
    except ValueError:
        return deepcopy(value, *memo)
