#!/bin/bash
# Like the public image: root gives /data to the user seaweed, and the command "server" stores there.
set -e
if ((EUID == 0)); then
  chown -R seaweed: /data
  exec setpriv --reuid seaweed --regid seaweed --init-groups "$0" "$@"
fi
[ "$1" != server ] || set -- server -dir=/data -volume.max=0 -master.volumeSizeLimitMB=1024 "${@:2}"
exec weed -logtostderr=true "$@"
