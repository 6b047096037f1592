"""The preStop hooks of a PostgreSQL member."""
import collections
import time

from ...engine import hooks
from ...engine.member import password_rotation
from ...engine.scale_down import is_scaled_down
from . import leader_lock, neighbours, other_volumes, shutdown, system_passwords

# Time for the REST API of a member that has just started.
START_SECONDS = 15

# The next step, the declared number of members, this member's status, which pods are terminating, the standbys that may have confirmed this
# member's writes, and the addresses of all pods.
Observation = collections.namedtuple('Observation', 'step declared status leaving confirming addresses')


class Member(hooks.Member):
    def __init__(self, name, programs, data, folder):
        """The arguments are the directories of PostgreSQL's programs, of the data, and of the socket."""
        super().__init__(name)
        self.programs, self.data, self.folder = programs, data, folder

    def await_start(self):
        """Waits until the local Patroni responds, for at most START_SECONDS."""
        for _ in range(START_SECONDS):
            if neighbours.status('localhost'):
                return
            time.sleep(1)

    def observe(self, declared, away):
        try:
            (status, leaving, primary, recorded_sync, confirming), addresses = neighbours.observe(self.name)
        except OSError:
            if away and other_volumes.is_waiting(self.name):
                return hooks.Observation(None)
            raise
        if away:
            step = shutdown.decide_leaving(self.name, declared, neighbours.confirmations(self.name), status, leaving, primary, confirming)
        elif is_scaled_down(self.name, declared) and not shutdown.has_primary_role(status):
            step = None  # if it waited for a stopping primary, it could be elected
        else:
            step = shutdown.decide(self.name, status, leaving, primary, recorded_sync, confirming)
        return Observation(step, declared, status, leaving, confirming, addresses)

    def switchover(self, seen, away):
        password_rotation.load(system_passwords.VARIABLES)
        leader_lock.switchover(self, seen, away)
