"""Volume expansion."""
