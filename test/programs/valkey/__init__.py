"""Tests of the programs of the Valkey engine."""
