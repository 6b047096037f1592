"""The model of each engine (model.py)."""
