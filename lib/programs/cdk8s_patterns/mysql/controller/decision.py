"""The controller's decisions for MySQL (hooks.py): pure functions of the declared and the observed state.

Members bootstrap and recover the group themselves. The controller applies the same rules (healing.py) to report what they are waiting for.
"""
import json
from typing import Any, Optional, cast

from ...engine import hooks
from ...engine.controller.bootstrap import rebootstrap, removed_claims
from ...engine.controller.diagnosis import listed, member_problem
from ...engine.controller.placement import delete_command, older_occupants
from ...engine.controller.state import Marker
from .. import group, healing, reports
from ..bootstrap_marker import SOURCE, UNPROVISIONED, data_holders, shutdown_records
from ..member_status import Status
from . import upgrade_check
from .mysql_state import Member, Members, Seen, Want

# A client's lock can fail this check, so no apply waits for it.
KEYS = 'primary keys'


class Decisions(hooks.Engine[Want, Seen]):
    def available(self, seen: Seen) -> bool:
        return seen['leader'] is not None

    def healthy(self, member: Optional[Member]) -> bool:
        return member is not None and healing.is_online(member)

    def heal(self, want: Want, seen: Seen) -> hooks.Step:
        if seen['orphaned_marker']:
            return rebootstrap(want, seen['orphaned_marker'], seen['claims'])
        occupant = blocking_occupant(want, seen)
        if occupant:
            return 'evict', occupant
        return 'wait', removed_claims(want, seen['claims']) or self.why_primary_is_unknown(seen) or self.why_no_primary(seen)

    def diagnose(self, name: str, seen: Seen) -> str:
        member = seen['members'][name]
        if member is None:
            return name + ' doesn\'t respond'
        if healing.is_online(member):
            if UNPROVISIONED in (seen['marker'] or {}):
                return name + ' is restored, and gets ready when the declared users have their passwords'
            return name + ' is ONLINE, but not ready: see its readiness probe'
        if name not in seen['declared']:
            return '%s was scaled down, and is %s' % (name, member['state'])
        if member['state'] == 'RECOVERING':
            return '%s is catching up with the group (RECOVERING): see its log for the progress' % name
        step = step_of(name, seen)
        return '%s is out of the group (%s), and %s' % (
            name, member['state'], step.why if step.what in ('wait', 'alarm') else outdated_passwords(seen) or 'is about to join')

    def can_provision(self, seen: Seen) -> bool:
        """Returns whether a commit reaches a second member, if there is more than one."""
        return len(seen['declared']) == 1 or sum(map(self.healthy, seen['members'].values())) > 1

    def reinitialize(self, want: Want, seen: Seen) -> Optional[hooks.Step]:
        """Reports members with unusable data. Replacing it needs a manual step if no other member has it, or if deletions are confirmed."""
        members = {name: member for name, member in seen['members'].items() if member}
        steps = {name: step_of(name, seen) for name in want['members'] if name in members}
        alarms = [step.why for step in steps.values() if step.what == 'alarm']
        alarms += filter(None, (healing.clone_request(seen['statefulset'], name, members[name]) for name, step in steps.items()
                                if step.what == 'join' and must_clone(name, members[name], seen)))
        return ('wait', '; '.join(alarms)) if alarms else None

    def finish(self, want: Want, seen: Seen) -> Optional[hooks.Step]:
        if seen.get('empty_keyless'):
            return 'add_keys', seen['empty_keyless']
        why = read_only_primary(seen) or outdated_passwords(seen) or wrong_labels(seen) or '; '.join(seen['unchecked'].values())
        return ('wait', why) if why else None

    def needs_claim(self, name: str, want: Want, seen: Seen) -> Optional[str]:
        """Until the primary has updated the marker, a restart of the group would wait for this member."""
        return 'the bootstrap marker still lists it' if name in data_holders(seen['marker']) else None

    def is_apply_done(self, want: Want, seen: Seen, why: Optional[str]) -> bool:
        """A removed member that was killed counts for the majority until the group has expelled it."""
        primary = seen['members'].get(seen['leader'] or '')
        return why in (None, seen['unchecked'].get(KEYS)) and primary is not None and set(primary['group']) == set(want['members'])

    def problems(self, want: Want, seen: Seen) -> list[hooks.Problem]:
        # an outdated pod reports on settings that are no longer declared
        reported = [hooks.Problem(reason, message, holds_rollout=reason == reports.SETTING_REJECTED)
                    for name, pod in sorted(seen['pods'].items()) if not pod['outdated']
                    for reason, message in seen['reports'].get(name, {}).items()]
        return [*changed_bootstrap_settings(want, seen), *changed_restore_source(want, seen), *reported, *crashing_members(seen),
                *unwritable_tables(seen.get('other_keyless', [])), *upgrade_check.problems(want, seen)]

    def why_primary_is_unknown(self, seen: Seen) -> Optional[str]:
        """Returns the reason if the group may have a primary that the controller doesn't see."""
        members = {name: member for name, member in seen['members'].items() if member}
        claimants = sorted(name for name, member in members.items() if group.is_primary(member))
        if claimants:
            return 'the primary is changing: %s report this role' % listed(claimants)
        named = sorted({member['primary'] for member in members.values() if member['majority'] and member['primary']} - set(members))
        if named:
            return 'the group has the primary %s, which the controller can\'t query: %s' % (named[0], self.explain(named, seen))
        if healing.any_online(members):
            return 'the group is electing a primary'
        # a pod is ready while its member is ONLINE
        ready = sorted(name for name, pod in seen['pods'].items() if pod['ready'] and name not in members)
        if ready or not members:
            return 'the controller can\'t tell whether there is a primary: ' + self.explain(ready or seen['declared'], seen)
        return None

    def why_no_primary(self, seen: Seen) -> str:
        steps = {name: step_of(name, seen) for name in seen['declared']}
        alarms = {step.why for step in steps.values() if step.what == 'alarm'}
        if alarms:
            return 'there is no primary, and manual action is required: ' + '; '.join(sorted(alarms))
        unresponsive = [name for name in steps if seen['members'].get(name) is None and name not in shutdown_records(seen['marker'])]
        if unresponsive:
            return 'there is no primary until every declared member responds: ' + self.explain(unresponsive, seen)
        return 'there is no primary yet: ' + '; '.join(sorted({step.why or '%s is recovering' % name for name, step in steps.items()}))

    def explain(self, names: list[str], seen: Seen) -> str:
        """Returns why these members don't respond."""
        return '; '.join(filter(None, [*(member_problem(name, seen, self.diagnose) for name in names), outdated_passwords(seen)]))


def as_member(status: Status) -> Member:
    """Adds what the shared controller needs to a status."""
    return {**status, 'empty': healing.empty(status)}


def leader(members: Members) -> Optional[str]:
    """Returns the primary, if exactly one member reports that role."""
    primaries = [name for name, member in members.items() if group.is_primary(member)]
    return primaries[0] if len(primaries) == 1 else None


def are_empty(want: Want, members: Members) -> bool:
    declared = [members.get(name) for name in want['members']]
    return all(one and one['empty'] and not one['partial_clone'] and one['state'] in healing.OUTSIDE for one in declared)


def orphaned_marker(want: Want, members: Members, marker: Optional[dict]) -> Optional[Marker]:
    """Describes the bootstrap marker if all declared members respond, and none has any of its data, not even a partial clone."""
    declared = [members.get(name) for name in want['members']]
    if marker is None or not are_empty(want, members):
        return None
    if marker.get('data', {}).get('founder') in [member['uuid'] for member in declared if member]:
        return None  # the bootstrap was interrupted, and its member resumes it
    metadata = marker['metadata']
    return {'name': metadata['name'], 'version': metadata['resourceVersion'], 'made': metadata['creationTimestamp'], 'finished': True}


def step_of(name: str, seen: Seen) -> healing.Step:
    """Returns the step that a member decides on for itself."""
    statuses = {declared: seen['members'].get(declared) for declared in seen['declared']}
    scaled_down = {other: status for other, status in seen['members'].items() if other not in statuses}
    return healing.decide(name, statuses, seen['marker'], scaled_down)


def blocking_occupant(want: Want, seen: Seen) -> Optional[str]:
    """Returns a member to evict if all wait for an added member whose node it has. That one then starts, and is moved if it is empty."""
    occupants = older_occupants(cast(Any, want), cast(Any, seen))
    if not occupants or any(pod['leaving'] for pod in seen['pods'].values()):
        return None
    for name in set(want['members']) - set(occupants):
        member = seen['members'].get(name)
        if not member or member['state'] not in healing.OUTSIDE or step_of(name, seen).what != 'wait':
            return None
    return min(occupants.values())


def must_clone(name: str, member: Member, seen: Seen) -> bool:
    return healing.needs_clone(member, seen['members']) or healing.is_given_up(name, member, seen['marker'])


def read_only_primary(seen: Seen) -> Optional[str]:
    name = seen['leader']
    if name is None or group.is_writable(seen['members'][name]):
        return None
    return ('the primary %s rejects writes: it is still applying the transactions of its predecessor, '
            'or super_read_only was set manually' % name)


def wrong_labels(seen: Seen) -> Optional[str]:
    names = [name for name, pod in sorted(seen['pods'].items()) if pod['role'] != ('primary' if name == seen['leader'] else 'replica')]
    message = ('the label role of %s isn\'t current, so the Services lack an endpoint or have a wrong one: if that lasts, see the log of '
               'the container actor, and check its access to the API server')
    return message % listed(names) if names else None


def outdated_passwords(seen: Seen) -> Optional[str]:
    names = seen['rejecting']
    return 'the passwords of the system Secret aren\'t applied on %s yet: see the log of the container actor' % listed(names) if names else None


def changed_bootstrap_settings(want: Want, seen: Seen) -> list[hooks.Problem]:
    differences = {(prop, json.dumps(value), json.dumps(want['bootstrapSettings'][prop]))
                   for member in seen['members'].values() if member and not member['empty']
                   for prop, value in member['bootstrap_settings'].items() if value != want['bootstrapSettings'][prop]}
    return [hooks.Problem('BootstrapSettingChanged', '%s was %s at the bootstrap, and can\'t be changed to %s: declare the previous value again, '
                          'or load a dump into a new cluster' % difference, holds_rollout=True) for difference in sorted(differences)]


def changed_restore_source(want: Want, seen: Seen) -> list[hooks.Problem]:
    if not want.get('restoreFrom') or seen['leader'] is None:
        return []
    from ...backup import path_history  # only a cluster with restoreFrom has it
    message = path_history.changed_source((seen['marker'] or {}).get(SOURCE), want['restoreFrom'])
    return [hooks.Problem('RestoreSourceChanged', message)] if message else []


def crashing_members(seen: Seen) -> list[hooks.Problem]:
    """Only the server's log shows whether its data is damaged. The command is named only while a group has all data."""
    names = [name for name, pod in sorted(seen['pods'].items())
             if seen['leader'] and not seen['members'].get(name) and (pod['stuck'] or '').startswith('CrashLoopBackOff')]
    message = 'if the log of %s shows damaged data, replace its volume, so that it clones the data of the group: %s'
    return [hooks.Problem('MemberCrashing', message % (name, delete_command(name, cast(Any, seen)))) for name in names]


def unwritable_tables(tables: list[str]) -> list[hooks.Problem]:
    message = 'Group Replication rejects writes to tables without a primary key: add one to ' + ', '.join(tables[:10])
    return [hooks.Problem('TableWithoutPrimaryKey', message)] if tables else []
