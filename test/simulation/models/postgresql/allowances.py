"""What PostgreSQL's model forgives."""
from simulation.allowance import Allowance

ASYNCHRONOUS = 'a failover without synchronous replication'
FORCED = 'the user forces a failover'
ALL_DAMAGED = 'all copies are damaged'

ALLOWANCES = [
    # a write has 4 KiB of WAL, and Patroni promotes no replica that lacks more than 1 MiB
    Allowance(ASYNCHRONOUS, 'any failover can lose the latest writes', max_share=0.04, max_writes=256, is_ordinary=True),
    Allowance(FORCED, 'If you give up a lost volume, you lose the writes that only it had', max_share=0.01),
    Allowance(ALL_DAMAGED, 'If all copies are damaged, only a restore helps', max_share=0.01),
]
