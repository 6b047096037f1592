"""The earlier names of modules, for custom engines."""
