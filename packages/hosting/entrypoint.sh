#!/bin/sh
# Starts `rackbond` in a container. With `every SECONDS` before the arguments, the command is repeated.
set -eu

require_seconds() {
  case $2 in "" | 0* | *[!0-9]*)
    echo "rackbond: $1 must be a whole number of seconds, such as 3600" >&2
    exit 2
    ;;
  esac
}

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

# Backups run beside the service, because no second container may open its data. Replicas take turns at one folder.
if [ "${BACKUP_EVERY_SEC:-off}" != off ]; then
  require_seconds BACKUP_EVERY_SEC "$BACKUP_EVERY_SEC"
  install -d -m 0700 /backup/scheduled
  # The pause ends with the service, so that nothing outlives it.
  while timeout "$BACKUP_EVERY_SEC" tail --pid=$$ --follow /dev/null || :; kill -0 $$ 2>/dev/null; do
    flock /backup/scheduled rackbond backup save /backup/scheduled --json ||
      echo "rackbond: the scheduled backup failed, and is tried again in $BACKUP_EVERY_SEC seconds" >&2
  done 9>&- &
fi

if [ "${1:-}" != every ]; then exec rackbond "$@"; fi

# The file `failed` is there while the newest run has failed. The container's health check looks for it.
require_seconds every "${2:-}"
seconds=$2
shift 2
trap 'kill $! 2>/dev/null || :; wait $! || :; exit 0' TERM INT
while :; do
  rackbond "$@" &
  if wait $!; then
    rm -f "$RACKBOND_DATA/failed"
  else
    echo "rackbond: $1 exited with $?, and runs again in $seconds seconds" >&2
    : >"$RACKBOND_DATA/failed"
  fi
  sleep "$seconds" &
  wait $!
done
