"""A deterministic simulation of the controllers: docs/explanation/simulation.md."""
