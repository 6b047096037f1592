"""Deprecated: use hooks.py. The hooks under their previous names, for third-party engines.

The subclasses may have their own methods or attributes with the current names of the hooks. So the shared programs call them through an adapter.
"""
from typing import Any, Dict

from .. import hooks

Look = hooks.Observation


class Adapter:
    """Gives access to the attributes of `target` that `names` maps. All other attributes are the defaults of `base`."""

    def __init__(self, target: Any, base: Any, names: Dict[str, str]) -> None:
        vars(self).update(target=target, base=base, names=names)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.target, self.names[name]) if name in self.names else getattr(self.base, name)

    def __setattr__(self, name: str, value: Any) -> None:
        setattr(self.target, self.names[name], value)


class Engine(hooks.Engine):
    see = hooks.Engine.observe
    works = hooks.Engine.available
    ails = hooks.Engine.diagnose
    note = hooks.Engine.record_state
    hand_over = hooks.Engine.switchover
    correct = hooks.Engine.reconcile
    confirmed = hooks.Engine.can_provision
    copy_anew = hooks.Engine.reinitialize

    def as_hooks(self) -> Any:
        unchanged = ('STEPS', 'DELETES', 'provisioned', 'heal', 'healthy', 'provision', 'finish', 'act')
        return Adapter(self, hooks.Engine(''), dict(
            zip(unchanged, unchanged), observe='see', available='works', diagnose='ails', record_state='note', switchover='hand_over',
            reconcile='correct', can_provision='confirmed', reinitialize='copy_anew'))


class Member(hooks.Member):
    look = hooks.Member.observe
    pass_on = hooks.Member.switchover

    def as_hooks(self) -> Any:
        return Adapter(self, hooks.Member(''), {'name': 'name', 'await_start': 'await_start', 'observe': 'look', 'switchover': 'pass_on'})
