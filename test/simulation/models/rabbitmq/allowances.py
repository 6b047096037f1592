"""What RabbitMQ's model forgives."""
from simulation.allowance import Allowance

LATE_MESSAGE = Allowance('a message arrives just before its queue is deleted', 'a message that reaches it in the last 15 seconds is lost',
                         max_share=0.03, max_writes=6, is_ordinary=True)
STREAM_REPLICA = Allowance('a stream loses a volume while a replica is behind', 'A stream can lose the messages that a replica lacks',
                           max_share=0.01)
ACCEPTED = Allowance('the user accepts a loss', 'loses the messages that only the missing volumes had', max_share=0.02)
LOST_MAJORITY = Allowance('the volumes of a majority are lost', 'If a majority of the volumes is lost, the broker stays down', max_share=0.08)
LOST_SEED = Allowance('all volumes with data are lost while a member joins', 'all volumes with data are lost while a member joins',
                      max_share=0.01)

ALLOWANCES = [LATE_MESSAGE, STREAM_REPLICA, ACCEPTED, LOST_MAJORITY, LOST_SEED]
