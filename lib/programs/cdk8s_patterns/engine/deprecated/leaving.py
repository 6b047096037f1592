"""Deprecated: use scale_down.py."""
from .. import scale_down

before_stopping = scale_down.before_stopping
before_leaving = scale_down.before_removal
by_force = scale_down.is_force_deleted
followers = scale_down.followers
leading = scale_down.primary_and_followers
ordinal = scale_down.ordinal
scaled_away = scale_down.is_scaled_down
