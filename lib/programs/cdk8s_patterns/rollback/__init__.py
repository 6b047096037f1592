"""Rollbacks of a StatefulApp."""
