"""Tests of the programs of the PostgreSQL engine."""
