"""Tests of the programs of the RabbitMQ engine."""
