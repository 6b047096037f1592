"""The client of the command `prove`."""
