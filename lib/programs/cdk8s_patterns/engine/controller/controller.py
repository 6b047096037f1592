"""The reconcile loop of a database or broker, for all engines.

It adds what the server and the StatefulSet lack: cluster-wide settings, provisioning, rolling updates in the order of the members' roles, the
upkeep of Secrets, and status reports. The engine's part is engine.py (hooks.py). Each loop decides one step from the observed state, so the
controller can be restarted at any time.
"""
import collections
import functools
import http.client
import json
import subprocess
import sys
import time
import traceback
from typing import Any, Counter, List, Optional, Tuple, cast

from ...common import kube_api
from ...common.log_once import LogOnce
from ...daemon import main_loop
from ...daemon.apply_status import ApplyStatus
from ...daemon.status_report import StatusReport
from .. import hooks, image_check
from . import apply_progress, import_record
from .declaration import declared, is_valid_password
from .deleted_claims import DeletedClaims
from .order import DELETES, decide, explain_failure
from .pods import Pods
from .removed_claims import RemovedClaims
from .secret_store import SecretStore
from .secret_uris import SecretUris
from .state import Seen, Want
from .system_secret import SystemSecret
from .volumes import Volumes

PAUSE_SECONDS = 3
# While clients wait for the first provisioning, and how often one process pauses so briefly.
SHORT_PAUSE_SECONDS, MAX_SHORT_PAUSES = 0.4, 25
# After so many loops without anything to do, the engine's IDLE_PAUSE_SECONDS applies, and Secrets and ConfigMaps are
# watched. The StatefulSet, the pods and the members are read in every loop.
IDLE_LOOPS = 3
# After provisioning has failed. Other steps run in the meantime, and may remove the cause.
PROVISION_RETRY_SECONDS = 15
# An apply changes the StatefulSet before it replaces the controller, and only the new controller can check the new settings.
NEW_REVISION_SECONDS = 15
# A step that succeeds this often, with no wait in between, has no effect.
MAX_REPEATS = 5
FAILURES = (OSError, http.client.HTTPException, subprocess.SubprocessError, ValueError, KeyError)
# The steps of all engines, each with the start of the message for its failure.
STEPS = {
    'evict': 'can\'t evict %s', 'free_node': 'can\'t move %s to another node', 'provision': 'can\'t provision databases and users',
    'restore_secret': 'can\'t restore the Secret %s', 'delete_claim': 'can\'t delete the claim of the removed member %s',
    'move_added': 'can\'t move %s to another node',
}


def failure_message(template: str, argument: Any, error: Exception) -> str:
    name = argument.get('member') if isinstance(argument, dict) else argument
    return '%s: %s' % (template % name if '%s' in template else template, str(error) or repr(error))


def describe(step: str, argument: Any) -> str:
    """The digest of a provisioning is derived from passwords."""
    return step if step == 'provision' else '%s %s' % (step, json.dumps(argument))


class Controller:
    def __init__(self, path: str, namespace: str, engine: hooks.Engine) -> None:
        self.path, self.namespace, self.engine = path, namespace, engine
        self.steps = {**STEPS, **engine.STEPS}
        self.pods, self.volumes = Pods(namespace), Volumes(namespace)
        self.removed_claims = RemovedClaims(self.pods)
        self.deleted_claims = DeletedClaims(namespace)
        self.watches = engine._watches
        self.secrets = SecretStore(namespace, is_valid_password, watches=self.watches)
        self.uris, self.system_secret = SecretUris(self.secrets), SystemSecret(engine.MAX_PASSWORD_BYTES)
        self.applied = ApplyStatus(namespace, kube_api.call)
        self.log = LogOnce()
        self.repeats: Counter[str] = collections.Counter()
        self.revision: Optional[str] = None
        self.evict_after = 0.0
        # the time until the next loop
        self.pause: float = PAUSE_SECONDS
        self.short_pauses = self.idle_loops = 0
        self.backups: Any = None
        self.expansion: Any = None
        self.recall: Any = None
        self.certificates: Any = None
        self.of_certificates: List[hooks.Problem] = []
        self.lacking_in_image: Optional[List[str]] = None
        self.failed_step: Optional[hooks.Step] = None
        # the digest, the time of the next attempt, and the message
        self.provision_failure: Tuple[Optional[str], float, Optional[str]] = (None, 0, None)

    @functools.cached_property
    def name(self) -> str:
        with open(self.path) as file:
            return json.load(file)['name']

    @functools.cached_property
    def status(self) -> StatusReport:
        return StatusReport(self.namespace, self.name + '-controller')

    def serve_metrics(self) -> None:
        with open(self.path) as file:
            config = json.load(file).get('controllerMetrics')
        if config:
            from ...metrics.controller import controller_metrics  # only clusters with `metrics` have it
            controller_metrics.serve(config, lambda: self.backups.metrics() if self.backups else '')

    def loop(self) -> float:
        """Reconciles once, and returns the pause. A loop that fails takes no step, so its error is the reason to wait."""
        self.pause = PAUSE_SECONDS
        try:
            self.reconcile()
        except Exception as error:
            is_expected = isinstance(error, FAILURES) and not isinstance(error, KeyError)
            message = 'the controller can\'t reconcile: %s' % (str(error) or repr(error) if is_expected else '%r: see its log' % error)
            self.log(message if is_expected else traceback.format_exc(), level='ERROR')
            try:
                self.status.waiting(self.pods.statefulset_for_report(self.name), message)
            except FAILURES as failure:
                self.log('can\'t report that: %s' % failure, 'report', level='WARNING')
        return self.pause

    def reconcile(self) -> None:
        """Observes the cluster, runs one step, and reports the status."""
        idle_loops, self.idle_loops = self.idle_loops, 0
        self.watches.begin_loop(idle_loops > IDLE_LOOPS)
        self.secrets.refresh()
        want = declared(self.path, self.secrets.entries)
        self.volumes.reconcile(want)
        # first, because a full volume may be the reason why later requests fail
        of_volumes = self.expand_volumes(want)
        problems = self.reconcile_secrets(want)
        seen = self.observe(want)
        self.recall_members(want, seen)
        problems = self.deleted_claims.problems() + self.image_problems(want, seen) + self.system_secret.remember(problems, self.pods)
        problems += self.engine.problems(want, seen) + self.postponed_changes(want, seen) + self.check_backups(want, seen)
        problems += self.of_certificates + of_volumes + self.volumes.problems(want, self.pods.statefulset, seen['pods'])
        problems += [*self.volumes.rejections.values(), *self.removed_claims.problems, *self.deleted_claims.errors]
        step, argument = decide(self.engine, want, seen, problems, self.provision_error(want))
        if self.has_new_revision() and step == 'evict':
            return
        if (step != 'done' or self.applied.is_pending()) and not self.watches.are_current():
            return
        decided = step
        step, argument = self.run(want, step, argument)
        if step != decided:
            argument = self.explain(want, seen, problems, decided, argument)
        self.record_apply(want, seen, problems)
        self.status.observe(seen, bool(problems or self.failed_step))
        self.report(step, argument)
        self.status.problems(self.pods.statefulset, problems)
        self.idle_loops = idle_loops + 1 if step == 'done' else 0
        if self.idle_loops > IDLE_LOOPS:
            self.pause = self.engine.IDLE_PAUSE_SECONDS or PAUSE_SECONDS
        if self.short_pauses < MAX_SHORT_PAUSES and self.engine.is_starting(seen):
            self.pause, self.short_pauses = SHORT_PAUSE_SECONDS, self.short_pauses + 1

    def record_apply(self, want: Want, seen: Seen, problems: List[hooks.Problem]) -> None:
        if not self.applied.is_pending():
            return
        import_record.update(bool(want.get('imported')), seen['statefulset'])
        parts = [
            apply_progress.of_members(self.engine, want, seen, problems, self.provision_error(want)),
            apply_progress.of_import(want, seen),
        ]
        if self.expansion:
            parts.append(self.expansion.progress())
        failures = [failure for _, found in parts for failure in found]
        self.applied.record(all(is_done for is_done, _ in parts), failures)

    def explain(self, want: Want, seen: Seen, problems: List[hooks.Problem], step: str, error: str) -> str:
        """Returns the reason to wait after a failed step. After provisioning, it is that of the loops until the next attempt."""
        if step == 'provision':
            following, reason = decide(self.engine, want, seen, problems, error)
            if following == 'wait':
                return reason
        return explain_failure(self.engine, want, seen, error, problems)

    def report(self, step: str, argument: Any) -> None:
        if step in ('wait', 'done'):
            self.repeats.clear()
            self.log('wait %s' % json.dumps(argument) if step == 'wait' else 'done')
            self.status.waiting(self.pods.statefulset, argument)
            return
        described = describe(step, argument)
        self.repeats[described] += 1
        if self.repeats[described] >= MAX_REPEATS:
            self.status.waiting(self.pods.statefulset, 'this step is repeated without effect, see the logs of the members: ' + described)

    def has_new_revision(self) -> bool:
        """Whether the pod template has just changed, while this process was running."""
        previous, self.revision = self.revision, self.pods.statefulset['status'].get('updateRevision')
        if previous not in (None, self.revision):
            self.evict_after = time.monotonic() + NEW_REVISION_SECONDS
        return time.monotonic() < self.evict_after

    def image_problems(self, want: Want, seen: Seen) -> List[hooks.Problem]:
        """An update replaces the controller first, so its own image shows the problem before a member stops for it."""
        if self.lacking_in_image is None:
            self.lacking_in_image = self.engine.lacking_in_image(want)
        of_pods = [pod.get('image_problem') for pod in seen['pods'].values() if not pod['outdated']]
        messages = filter(None, [image_check.message(self.lacking_in_image), *of_pods])
        return [hooks.Problem('ImageIncomplete', message, holds_rollout=True) for message in sorted(set(messages))]

    def postponed_changes(self, want: Want, seen: Seen) -> List[hooks.Problem]:
        """Clients that already have a new password are rejected until it is provisioned."""
        if self.engine.provisioned in (None, want['digest']) or not self.engine.available(seen) or self.engine.can_provision(seen):
            return []
        return [hooks.Problem('ProvisioningPostponed', 'changed passwords are applied when enough members are healthy')]

    def reconcile_secrets(self, want: Want) -> List[hooks.Problem]:
        system = want.get('system')
        problems = self.system_secret.load(system, self.secrets.entries(system['secretName'])) if system else []
        return problems + self.uris.reconcile(want)

    def keep_certificates(self, want: Want) -> List[hooks.Problem]:
        if 'certificate' not in want:
            return []
        from .certificates import Certificates  # only clusters with a generated certificate have it
        self.certificates = self.certificates or Certificates(self.secrets, want['name'], want['certificate'], kube_api.call)
        return self.certificates.reconcile(self.pods.found)

    def expand_volumes(self, want: Want) -> List[hooks.Problem]:
        if 'volumeExpansion' not in want:
            return []
        from ...expansion.volume_expansion import VolumeExpansion  # only clusters with `expansion` have it
        config = want['volumeExpansion']
        self.expansion = self.expansion or VolumeExpansion(self.namespace, want['name'], config, self.status, self.watches)
        return [hooks.Problem(*problem) for problem in self.expansion.reconcile()]

    def recall_members(self, want: Want, seen: Seen) -> None:
        if want.get('recallsMembers'):
            from .recall import Recall  # mounted only with this setting
            self.recall = self.recall or Recall(self.pods, self.engine, self.status, self.applied.digest)
            self.recall.reconcile(want, seen)

    def check_backups(self, want: Want, seen: Seen) -> List[hooks.Problem]:
        if 'backupStatus' not in want:
            return []
        from ...backup.controller.backup_monitor import BackupMonitor  # only clusters with backups have it
        self.backups = self.backups or BackupMonitor(want['name'], want['backupStatus'], self.watches)
        return self.backups.check(seen, lambda reason, message: self.status.event(self.pods.statefulset, 'Normal', reason, message))

    def observe(self, want: Want) -> Seen:
        pods = self.pods.observe(want)
        # before the first request to a member
        self.of_certificates = self.keep_certificates(want)
        self.applied.observe(self.pods.statefulset)
        claims = self.removed_claims.observe(want)
        members = self.engine.observe(want, pods['pods'])
        return cast(Seen, {**pods, **members, 'gone': self.secrets.missing(want['secrets']), 'provisioned': self.engine.provisioned,
                           'deleted_claims': self.deleted_claims.observe(pods['pods']),
                           'deletable_claims': claims, 'recalled': [], 'recall': None, 'is_recall_due': False, 'added': []})

    def provision_error(self, want: Want) -> Optional[str]:
        """Returns the message of a recent failure to provision the same declaration, or None."""
        digest, retry_at, message = self.provision_failure
        return message if digest == want['digest'] and time.monotonic() < retry_at else None

    def run(self, want: Want, step: str, argument: Any) -> hooks.Step:
        """Logs and runs a step. Returns the step, or a wait with the error if it fails. Repeated attempts are logged once."""
        if step not in ('wait', 'done') and (step, argument) != self.failed_step:
            self.log(None)
            self.log(describe(step, argument))
        try:
            self.act(want, step, argument)
        except FAILURES as error:
            self.failed_step = (step, argument)
            message = failure_message(self.steps[step], argument, error)
            if step == 'provision':
                # it may have been applied in part, so the previous declaration isn't provisioned either
                self.engine.provisioned = None
                self.provision_failure = (argument, time.monotonic() + PROVISION_RETRY_SECONDS, message)
            return 'wait', message
        if step != 'wait':
            self.failed_step = None
        return step, argument

    def act(self, want: Want, step: str, argument: Any) -> None:
        if step in ('evict', 'delete_claim'):
            self.deleted_claims.confirm()
        if step in DELETES or step in self.engine.DELETES:
            self.pods.withdraw_approval()
        if step == 'evict':
            self.pods.evict(argument)
        elif step in ('free_node', 'move_added'):
            self.pods.free_node(argument)
        elif step == 'delete_claim' and step not in self.engine.STEPS:
            self.removed_claims.delete(argument['member'], argument['uid'])
        elif step == 'restore_secret':
            self.secrets.restore(next(spec for spec in want['secrets'] if spec['name'] == argument))
        elif step == 'provision':
            self.engine.provision(want)
            self.engine.provisioned = argument
        elif step not in ('wait', 'done'):
            self.engine.act(step, argument)


def main() -> None:
    from engine import Engine  # an entry point in the pod
    main_loop.exit_on_sigterm()
    namespace = kube_api.read('namespace')
    controller = Controller(sys.argv[1], namespace, Engine(namespace))
    controller.applied.serve()
    controller.serve_metrics()
    main_loop.run(controller.loop)


if __name__ == '__main__':
    main()
