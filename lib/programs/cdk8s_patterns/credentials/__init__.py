"""Generated Secrets and certificates."""
