"""Logging, retries, and the clients of HTTP and of the API server."""
