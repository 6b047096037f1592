"""What MySQL's model forgives."""
from simulation.allowance import Allowance

ALLOWANCES = [
    Allowance('a volume and the power are lost together', 'losing that volume and the power together can lose it', max_share=0.02),
    Allowance('the user accepts a loss', 'If you give up a lost volume, you lose the writes that only it had', max_share=0.02),
]
