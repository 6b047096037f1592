"""The tools of Migration and BootstrapJob."""
