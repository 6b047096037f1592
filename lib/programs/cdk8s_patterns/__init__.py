"""The programs that run in pods. CONTRIBUTING.md lists the layers."""
