"""The main loop, the HTTP server and the reports of long-running programs."""
