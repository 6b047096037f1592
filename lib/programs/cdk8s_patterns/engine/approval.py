"""Manual confirmation of steps that delete data, by annotations of the StatefulSet.

REQUIRED turns it on (`confirmDataDeletion`), and APPROVED confirms one deletion. Its value names the member or the step, and has a digest of the
evidence, so it can't confirm another or a later deletion.
"""
import hashlib
import json

from ..common import reports

REQUIRED = 'cdk8s-patterns/confirm-data-deletion'
APPROVED = 'cdk8s-patterns/approved-data-deletion'
# The report with the last confirmation that was used. It changes the value of the next one.
USED = 'used-approval'
DIGEST_LENGTH = 8
# Flux removes the fields of kubectl's own field managers.
KEPT_BY_FLUX = '--field-manager=flux-client-side-apply'


def request(statefulset, loss, subject, *evidence, by_member=False):
    """Returns the message that requests a confirmation, or None if none is required or the deletion is confirmed.

    `statefulset` is the object's metadata, `loss` what is deleted, `subject` the member or the step, and `evidence` any JSON values.
    `by_member`: whether a member deletes. It can't read USED, so only the evidence distinguishes its deletions.
    """
    annotations = statefulset.get('annotations') or {}
    if USED in reports.of(statefulset) and not by_member:
        evidence = (*evidence, reports.of(statefulset)[USED])
    value = '%s.%s' % (subject, hashlib.sha256(json.dumps(evidence).encode()).hexdigest()[:DIGEST_LENGTH])
    if annotations.get(REQUIRED) != 'true' or annotations.get(APPROVED) == value:
        return None
    return 'deleting %s requires confirmation: kubectl --namespace %s annotate statefulset %s %s --overwrite %s=%s' % (
        loss, statefulset['namespace'], statefulset['name'], KEPT_BY_FLUX, APPROVED, value)
