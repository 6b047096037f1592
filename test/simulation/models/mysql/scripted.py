"""Scripted faults of MySQL."""
from simulation.script import Script, Stage, Waits


def restart_without_the_newest_members(stage: Stage) -> Waits:
    stage.stop(0, 60)
    yield 40
    stage.fault('node_down', on=1)
    stage.fault('node_down', on=2)
    yield 90


SCRIPTS = [
    Script(restart_without_the_newest_members),
]
