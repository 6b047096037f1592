"""What a model may forgive: the losses and dead ends that the manual names."""
from __future__ import annotations

from typing import NamedTuple


class Allowance(NamedTuple):
    """A row of `ALLOWANCES` in a model's `allowances.py`. `Ledger.forgive` and `World.end` take its name."""

    # README.md has a line with it.
    name: str
    # The words of durability.md that tell users.
    documented: str
    # The largest share of CI's random histories that may use it.
    max_share: float
    # The most writes that one use gives up, if the manual promises a limit.
    max_writes: int | None = None
    # Whether a history with only applies, drains and hibernation may use it.
    is_ordinary: bool = False


LAST_COPY = Allowance('a fault destroys the last copy', 'A write is lost with the last volume that has it', max_share=0.35)
