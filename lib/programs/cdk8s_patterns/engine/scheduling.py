"""What the fields of pods and claims say about their nodes. Pure functions."""
from typing import Dict

# The node for which the volume of a claim was provisioned. @see https://kubernetes.io/docs/reference/labels-annotations-taints/
SELECTED_NODE = 'volume.kubernetes.io/selected-node'
HOST = 'kubernetes.io/hostname'


def needs_own_node(pod: dict) -> bool:
    """Whether a pod can't share a node with one that has the same labels."""
    anti_affinity = (pod.get('spec', {}).get('affinity') or {}).get('podAntiAffinity') or {}
    return any(term['topologyKey'] == HOST and selects(term.get('labelSelector') or {}, pod['metadata']['labels'])
               for term in anti_affinity.get('requiredDuringSchedulingIgnoredDuringExecution') or [])


def selects(selector: dict, labels: Dict[str, str]) -> bool:
    """Whether a selector has only `matchLabels`, and matches."""
    return not selector.get('matchExpressions') and bool(selector.get('matchLabels')) and selector['matchLabels'].items() <= labels.items()


def has_volume(claim: dict) -> bool:
    """Whether a claim has a volume, or gets one with data. That of a pod which was never scheduled has neither."""
    return bool(claim['spec'].get('volumeName') or claim['spec'].get('dataSourceRef'))
