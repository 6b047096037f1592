"""What Valkey's model forgives. There is one write in each second."""
from simulation.allowance import Allowance

CUT_OFF = Allowance('Sentinel finds only a replica that was cut off', 'at most 100 seconds of writes', max_share=0.02, max_writes=100)
ACCEPTED = Allowance('the user accepts a loss', 'A forced primary loses the writes that it lacks', max_share=0.02)

ALLOWANCES = [CUT_OFF, ACCEPTED]
