"""What all backups share."""
