"""Decides the controller's next step, for all engines. Pure functions of the desired state and the observed state.

Urgent steps come first, then steps that need no restart, then the rolling update: one pod at a time, and only while all members are healthy.
"""
from typing import Any, Iterator, List, Optional, Sequence

from ..approval import request
from ..hooks import Engine, Problem, Step
from ..scale_down import ordinal
from .diagnosis import member_problem, pod_problem
from .placement import advice, free_node, move_added
from .secret_store import KNOWN, LOST, REJECTED, RENEWABLE
from .state import Seen, Want

# The steps of all engines that delete data, each with what it deletes.
DELETES = {'free_node': 'the volume of %s, which has no data,', 'delete_claim': 'the volume of the removed member %s',
           'move_added': 'the volume of the added member %s, whose node another member needs,'}

Candidates = Iterator[Optional[Step]]


def decide(engine: Engine, want: Want, seen: Seen, problems: Sequence[Problem] = (), provision_error: Optional[str] = None) -> Step:
    """Returns the next step. `provision_error` is a recent failure, after which provisioning pauses.

    Problems, failed provisioning and deletions that require confirmation block no other step. They are reported with the next wait.
    """
    unconfirmed, reasons = [], []
    held = any(problem.holds_rollout for problem in problems)
    for step, argument in filter(None, candidates(engine, want, seen, held, provision_error is not None)):
        if step in ('wait', 'done'):
            # the engine's advice is for members that can't return
            reasons = [] if seen.get('is_recall_due') else [argument, argument and advice(want, seen, engine.healthy)]
            break
        message = confirmation(engine, seen, step, argument)
        if not message:
            return step, argument
        unconfirmed.append(message)
    messages = [*unconfirmed, seen.get('recall'), *reasons, provision_error, *(problem.message for problem in problems)]
    return wait('; '.join(filter(None, messages))) or ('done', None)


def explain_failure(engine: Engine, want: Want, seen: Seen, message: str, problems: Sequence[Problem] = ()) -> str:
    """Adds what may be the cause of a failed step. No later step reports it while this one is repeated."""
    pending = ['%s %s' % (name, pod_problem(name, seen)) for name, pod in sorted(seen['pods'].items()) if pod['pending']]
    causes = [seen.get('recall'), *pending, advice(want, seen, engine.healthy), *(problem.message for problem in problems)]
    return '; '.join(filter(None, [message, *causes]))


def confirmation(engine: Engine, seen: Seen, step: str, argument: Any) -> Optional[str]:
    """Returns the message that requests the confirmation of a step, or None."""
    loss = {**DELETES, **engine.DELETES}.get(step)
    if loss is None:
        return None
    subject = argument.get('member') or argument['what'] if isinstance(argument, dict) else argument
    description = loss % subject if '%s' in loss else loss
    if subject in seen['pods']:
        return request(seen['statefulset'], description, subject, step, seen['pods'][subject]['uid'])
    return request(seen['statefulset'], description, step, argument)


def candidates(engine: Engine, want: Want, seen: Seen, held: bool, provision_failed: bool) -> Candidates:
    """Yields the steps in the order of their urgency, and None for each step that isn't needed."""
    yield restore_secret(seen, KNOWN)
    yield missing_secret(seen, LOST)
    if engine.available(seen):
        yield from while_available(engine, want, seen, held, provision_failed)
    else:
        yield from while_unavailable(engine, want, seen)


def while_unavailable(engine: Engine, want: Want, seen: Seen) -> Candidates:
    """Healing waits neither for a missing pod nor for the StatefulSet."""
    # replacing a broken pod loses nothing: its volume remains, and the engine decides which member can become the primary
    yield None if unsettled(want, seen) else evict(broken_pods(engine, seen))
    yield free_node(want, seen)
    yield engine.heal(want, seen)


def while_available(engine: Engine, want: Want, seen: Seen, held: bool, provision_failed: bool) -> Candidates:
    yield engine.record_state(want, seen)
    yield free_node(want, seen)
    yield engine.switchover(want, seen)
    yield restore_secret(seen, RENEWABLE)
    yield engine.reconcile(want, seen)
    yield None if provision_failed else provision(engine, want, seen)
    yield wait(unsettled(want, seen))
    # also while the rolling update is held, so that reverting a bad change heals the pods that got it
    yield evict(broken_pods(engine, seen))
    yield move_added(want, seen, engine.healthy)
    yield engine.reinitialize(want, seen)
    yield wait(unhealthy(engine, seen))
    yield ('wait', None) if seen.get('recalled') else None
    yield wait('the rolling update is paused') if held and outdated_pods(seen) else evict(update_order(seen))
    last = engine.finish(want, seen)
    # the replacement of what it deletes may be missing
    yield None if provision_failed and last and last[0] in engine.DELETES else last
    yield missing_secret(seen, REJECTED)
    yield wait('; '.join(want['unfit']))
    yield delete_claim(engine, want, seen)


def wait(reason: Optional[str]) -> Optional[Step]:
    return ('wait', reason) if reason else None


def evict(pods: List[str]) -> Optional[Step]:
    return ('evict', pods[0]) if pods else None


def restore_secret(seen: Seen, state: str) -> Optional[Step]:
    """Known passwords are restored at once, because starting pods wait for them. New passwords need a cluster that can accept them."""
    names = sorted(name for name, (found, _) in seen['gone'].items() if found == state)
    return ('restore_secret', names[0]) if names else None


def missing_secret(seen: Seen, state: str) -> Optional[Step]:
    """Reports a Secret that can't be restored. Without the system passwords the controller can't log in, and no new pod starts."""
    for name, (found, rejection) in sorted(seen['gone'].items()):
        if found == state:
            return 'wait', 'the Secret %s is missing, and %s' % (name, 'can\'t be restored: ' + rejection if rejection else (
                'only the running members have its passwords: no pod can start until you restore it from a member'))
    return None


def provision(engine: Engine, want: Want, seen: Seen) -> Optional[Step]:
    return ('provision', want['digest']) if seen['provisioned'] != want['digest'] and engine.can_provision(seen) else None


def delete_claim(engine: Engine, want: Want, seen: Seen) -> Optional[Step]:
    """The last step: the removed members have no pods, and all others are ready and healthy."""
    claims = seen.get('deletable_claims')
    if not claims:
        return None
    name = max(claims, key=ordinal)
    reason = 'a remaining claim is Terminating' if seen.get('deleted_claims') else engine.needs_claim(name, want, seen)
    if reason:
        return 'wait', 'the claim of the removed member %s is kept: %s' % (name, reason)
    return 'delete_claim', {'member': name, 'uid': claims[name]}


def unsettled(want: Want, seen: Seen) -> Optional[str]:
    """Returns why the StatefulSet is still creating or deleting pods, or None."""
    removed = sorted(set(seen['pods']) - {*want['members'], *seen.get('recalled', [])})
    if removed:
        return scale_down_status(want, seen, removed)
    if not seen['settled']:
        return 'the StatefulSet controller hasn\'t observed the latest generation yet'
    missing = [name for name in want['members'] if name not in seen['pods']]
    terminating = sorted(name for name, pod in seen['pods'].items() if pod['leaving'])
    return '; '.join('%s %s' % (name, pod_problem(name, seen) or 'has no pod yet') for name in missing + terminating) or None


def scale_down_status(want: Want, seen: Seen, removed: List[str]) -> str:
    """Describes what the preStop hooks of removed members wait for (scale_down.py)."""
    problems = [pod_problem(name, seen) for name in want['members']]
    causes = ''.join('; %s %s' % (name, problem) for name, problem in zip(want['members'], problems) if problem)
    if seen['leader'] not in removed:
        return 'scaling down, these members stop when they are no longer needed: ' + ', '.join(removed) + causes
    # without a successor, the primary is killed at the end of its grace period
    return '%s is the primary and is being removed: it switches over as soon as %s follows it%s%s' % (
        seen['leader'], ' or '.join(want['members']), causes, ': if that lasts, scale up again' if all(problems) else '')


def unhealthy(engine: Engine, seen: Seen) -> str:
    """Describes the members that aren't ready or healthy."""
    names = sorted(name for name, pod in seen['pods'].items() if not (pod['ready'] and engine.healthy(seen['members'].get(name))))
    return '; '.join(member_problem(name, seen, engine.diagnose) for name in names)


def outdated_pods(seen: Seen) -> List[str]:
    """Returns the pods of older revisions, the highest ordinal first."""
    outdated = [name for name, pod in seen['pods'].items() if pod['outdated'] and name not in seen.get('recalled', [])]
    return sorted(outdated, key=ordinal, reverse=True)


def broken_pods(engine: Engine, seen: Seen) -> List[str]:
    """Returns the outdated pods that are neither ready nor healthy. A replica that only lags is healthy, and can catch up first."""
    return [name for name in outdated_pods(seen) if name not in seen.get('deleted_claims', [])
            and not seen['pods'][name]['ready'] and name != seen['leader'] and not engine.healthy(seen['members'].get(name))]


def update_order(seen: Seen) -> List[str]:
    """The primary is last, so that a rolling update needs only one switchover."""
    return sorted(outdated_pods(seen), key=lambda name: name == seen['leader'])
