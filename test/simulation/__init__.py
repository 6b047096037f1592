"""A deterministic simulation of the controllers: see README.md."""
