#!/bin/sh
# Starts `rackbond` in a container.
set -eu

# The program's own locks name a process id, which means nothing in another container. The kernel holds this one.
exec 9>>"$RACKBOND_DATA/container.lock"
if ! flock --nonblock 9; then
  echo "rackbond: another container uses the volume at $RACKBOND_DATA; a key must not run twice, so stop that one first" >&2
  exit 1
fi

# Kubernetes lets a group read mounted secrets, and the program refuses such files. It gets private copies in memory.
install -d -m 0700 /dev/shm/rackbond
for secret in /run/secrets/rackbond/*; do
  if [ -f "$secret" ]; then install -m 0600 "$secret" /dev/shm/rackbond/; fi
done

# A temporary key of the archive is renewed in the mounted secret, so its copy follows while the program runs.
if [ -f /run/secrets/rackbond/archive ]; then
  while sleep 30 && kill -0 $$; do
    install -m 0600 /run/secrets/rackbond/archive /dev/shm/rackbond/archive.new &&
      mv /dev/shm/rackbond/archive.new /dev/shm/rackbond/archive
  done 9>&- >/dev/null 2>&1 &
fi

exec rackbond "$@"
