"""Observes members: all at the same time, and lasting conditions in two consecutive checks."""
import concurrent.futures
from typing import Callable, Dict, Generic, Optional, TypeVar

T = TypeVar('T')


def poll(function: Callable[[str, str], T], hosts: Dict[str, str]) -> Dict[str, T]:
    """Returns `function(name, host)` of each member. The calls are concurrent, so that the results are comparable and timeouts don't add up."""
    with concurrent.futures.ThreadPoolExecutor(max(len(hosts), 1)) as pool:
        return dict(zip(hosts, pool.map(function, hosts, hosts.values())))


class Twice(Generic[T]):
    """A check isn't atomic, and may combine states that never existed together. A condition that two consecutive checks find has existed."""

    def __init__(self) -> None:
        self.previous: Optional[T] = None

    def confirm(self, value: Optional[T]) -> Optional[T]:
        """Returns the value if the previous check had the same, otherwise None. Call it in each check."""
        previous, self.previous = self.previous, value
        return value if value == previous else None
