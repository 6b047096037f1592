"""Parses the quantities of Kubernetes."""
import re
from fractions import Fraction
from typing import Dict, Union

FACTORS: Dict[str, Union[int, Fraction]] = {
    '': 1, 'm': Fraction(1, 1000), 'k': 1000, **{unit: 1000 ** (i + 2) for i, unit in enumerate('MGTPE')},
    **{unit + 'i': 1024 ** (i + 1) for i, unit in enumerate('KMGTPE')},
}


def amount(quantity: str) -> Fraction:
    """@see https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/"""
    match = re.fullmatch(r'([\d.]+(?:[eE][-+]?\d+)?)([a-zA-Z]*)', quantity)
    if match is None or match[2] not in FACTORS:
        raise ValueError('%r is no quantity' % quantity)
    return Fraction(match[1]) * FACTORS[match[2]]
