#!/bin/bash
# Like the public image: it copies WordPress to a working folder that has none, and keeps the content that exists.
set -eo pipefail
if [ ! -e wp-includes/version.php ]; then
  ((EUID != 0)) || chown www-data: .
  ls -A /usr/src/wordpress | tar --create --directory /usr/src/wordpress --files-from - | tar --extract --skip-old-files
fi
exec "$@"
