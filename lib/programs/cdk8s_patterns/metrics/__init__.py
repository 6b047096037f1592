"""Metrics from SQL queries."""
