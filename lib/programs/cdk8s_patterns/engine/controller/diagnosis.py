"""Describes the problems of members for the report `why`, with the messages of the kubelet, the scheduler and the API server."""
from typing import Any, Callable, List, Optional

from .state import Observed, Seen


def pod_problem(name: str, seen: Observed) -> Optional[str]:
    """Returns the problem of a pod, as the words that follow its name, or None."""
    pod = seen['pods'].get(name)
    if pod is None:
        return seen['refused'].get(name) and 'has no pod, because the API server rejects it (%s)' % seen['refused'][name]
    if pod['leaving']:
        finalizers = ' and '.join(pod['finalizers'])
        return 'is terminating' + (' and blocked by the finalizer %s' % finalizers if finalizers else '')
    if pod['unschedulable'] is not None:
        return 'can\'t be scheduled (%s)' % pod['unschedulable']
    return pod['stuck'] and 'can\'t start (%s)' % pod['stuck']


def member_problem(name: str, seen: Seen, diagnose: Callable[[str, Any], str]) -> str:
    """Returns the problem of a member and what to do. `diagnose` is called for a member that responds."""
    problem = pod_problem(name, seen)
    if problem:
        return '%s %s' % (name, problem)
    if name not in seen['pods']:
        return name + ' has no pod yet'
    if seen['members'].get(name) is None:
        return name + ' doesn\'t respond: check its log and its node'
    return diagnose(name, seen)


def unreachable(names: List[str], seen: Observed) -> str:
    """Lists members that don't respond, each with the problem of its pod."""
    described = [name + (', which %s,' % pod_problem(name, seen) if pod_problem(name, seen) else '') for name in names]
    return '%s %s respond' % (listed(described).replace(',,', ','), 'doesn\'t' if len(names) == 1 else 'don\'t')


def start_advice(names: List[str]) -> str:
    return 'start it, or its node' if len(names) == 1 else 'start them, or their nodes'


def listed(names: List[str]) -> str:
    """Returns 'a', 'a and b', or 'a, b and c'."""
    return ' and '.join([', '.join(names[:-1]), names[-1]] if len(names) > 1 else names)
