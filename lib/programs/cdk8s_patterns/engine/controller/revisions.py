"""Which revisions of a StatefulSet require a restart of its members.

A change of any program renames its ConfigMap. If the server uses that program, the annotation `cdk8s-patterns/config` of
the pod template changes too. If only the preStop hook does, the name is the only difference: a member gets the new hook with its next restart.
"""
import json
import re
from typing import Dict, Optional

from ..objects import find

MEMBER_PROGRAMS = re.compile(r'-(member|python)-programs-d[0-9a-f]{9}-d[0-9a-f]{9}"')


class Revisions:
    def __init__(self, namespace: str) -> None:
        self.path = '/apis/apps/v1/namespaces/%s/controllerrevisions/' % namespace
        self.templates: Dict[str, Optional[str]] = {}

    def are_equivalent(self, one: Optional[str], other: Optional[str]) -> bool:
        """Whether pods of two revisions run the same server. A revision that no longer exists is equivalent to no other."""
        if one == other or one is None or other is None:
            return one == other
        template = self.template(one)
        return template is not None and template == self.template(other)

    def template(self, name: str) -> Optional[str]:
        """The pod template of a revision, without the name of the members' programs. A revision never changes."""
        if self.templates.get(name) is None:
            revision = find(self.path + name)
            self.templates[name] = MEMBER_PROGRAMS.sub('"', json.dumps(revision['data'], sort_keys=True)) if revision else None
        return self.templates[name]
