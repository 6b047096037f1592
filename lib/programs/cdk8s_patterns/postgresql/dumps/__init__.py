"""Loads a dump in the primary. `cdk8s-patterns load` sends these modules, so no pod mounts them."""
