"""Gives the engine's hooks the current system passwords, as environment variables. The members apply them (password_rotation.py)."""
import contextlib
import os
from typing import Dict, List, Optional

from ..hooks import Problem
from ..password_rules import violation
from .pods import Pods
from .state import System

# Prefix of the variable with the password before the last change, for servers that haven't applied the change yet.
PREVIOUS = 'PREVIOUS_'
# Annotation of the StatefulSet: all system passwords have been valid at some time.
VALIDATED = 'system-passwords-validated'
REASON = 'InvalidSecret'


class SystemSecret:
    def __init__(self, max_bytes: Dict[str, int]) -> None:
        self.max_bytes = max_bytes
        self.accepted: Dict[str, bytes] = {}

    def load(self, system: System, entries: Optional[Dict[str, bytes]]) -> List[Problem]:
        """Updates the environment from the entries of the Secret. A password that is missing or becomes invalid keeps its value."""
        name, variables = system['secretName'], system['variables']
        if entries is None:
            return [Problem(REASON, 'the Secret %s doesn\'t exist: no member can start without it' % name)]
        keys = sorted({*variables.values(), *system.get('keys', [])})
        problems = [self.accept(name, key, entries.get(key)) for key in keys]
        for variable, key in variables.items():
            if key in self.accepted:
                export(variable, self.accepted[key])
        return [problem for problem in problems if problem]

    def remember(self, problems: List[Problem], pods: Pods) -> List[Problem]:
        """Keeps a rolling update paused across restarts of the controller. Only a cluster that was installed with an invalid password is updated."""
        if pods.reported(VALIDATED):
            return [problem._replace(holds_rollout=True) if problem.reason == REASON else problem for problem in problems]
        if self.accepted and all(problem.reason != REASON for problem in problems):
            with contextlib.suppress(OSError):  # the next loop tries again
                pods.report(VALIDATED, 'true')
        return problems

    def accept(self, name: str, key: str, value: Optional[bytes]) -> Optional[Problem]:
        """A problem pauses the rolling update: a new pod wouldn't start, or would have another password than the running members."""
        if value is None:
            return Problem(REASON, 'the Secret %s has no %s' % (name, key), holds_rollout=True)
        invalid = violation(value, max_bytes=self.max_bytes.get(key))
        # the members may have been started with the first value that this process reads, whatever it is
        if not invalid or key not in self.accepted and b'\0' not in value:
            self.accepted[key] = value
        if not invalid:
            return None
        return Problem(REASON, '%s in the Secret %s %s: running members keep their password until you correct it' % (key, name, invalid),
                       holds_rollout=self.accepted.get(key) != value)


def export(variable: str, value: bytes) -> None:
    password = os.fsdecode(value)
    if os.environ.get(variable, password) != password:
        os.environ[PREVIOUS + variable] = os.environ[variable]
    os.environ[variable] = password
