"""Deprecated: use durability.py."""
from ..controller import durability

may_need_fewer = durability.can_shrink_quorum
may_tighten = durability.can_strengthen
