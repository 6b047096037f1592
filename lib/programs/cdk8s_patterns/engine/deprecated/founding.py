"""Deprecated: use bootstrap.py."""
from typing import Any

from ..controller import bootstrap
from ..hooks import Step


def found_anew(want: Any, mark: Any, claims: dict) -> Step:
    step, argument = bootstrap.rebootstrap(want, mark, claims)
    return 'found' if step == 'bootstrap' else step, argument
