"""Reads and writes the files of a volume as a tar stream, for the commands `dump` and `load`."""
