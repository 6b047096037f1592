"""A watch without a thread. It ends with a change of its objects or a fault of the network, and needs its right."""
from __future__ import annotations

from typing import Any

from simulation.api_server import Rejection, parse
from simulation.world import API, CONTROLLER, World


def launch(watch: Any) -> None:
    request = parse('GET', watch.target)
    World.active.api.authorize(request._replace(verb='watch', what='watch ' + request.resource))


def is_unchanged(watch: Any) -> bool:
    world = World.active
    is_disturbed = world.actor == CONTROLLER and (world.noise or world.refused)
    try:
        watch.has_ended = not (watch.is_open() and not is_disturbed and world.connected(world.actor, API)
                               and world.api.respond(parse('GET', watch.target), None, '') == watch.answer)
    except Rejection:
        watch.has_ended = True
    return not watch.has_ended
