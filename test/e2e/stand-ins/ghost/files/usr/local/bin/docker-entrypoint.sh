#!/bin/bash
# Like the public image: root gives the content to the user node, which adds the missing folders and themes.
set -e
if ((EUID == 0)); then
  chown -R node "$GHOST_CONTENT"
  HOME=/home/node exec setpriv --reuid node --regid node --init-groups "$0" "$@"
fi
mkdir -p "$GHOST_CONTENT"/{apps,data,files,images,logs,media,public,settings,themes}
ln -sf "$GHOST_INSTALL"/current/content/themes/* "$GHOST_CONTENT/themes/"
exec "$@"
