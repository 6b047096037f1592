"""Generated Secrets."""
