#!/usr/bin/env bash
# services.sh INSTALLED COMMAND...: runs a shell command on a host where the files below INSTALLED are installed and a systemd of its own starts services.
# That systemd is the one that serves a user's session: it reads units, patterns and specifiers as the one that boots a machine does.
set -euo pipefail
if [[ $1 != --within ]]; then
    exec unshare --mount --pid --net --fork --kill-child --propagation private --mount-proc "$0" --within "$@"
fi
installed=$2
# What others have mounted would stay busy in here after they have unmounted it.
awk '$3 ~ /^fuse/ {print $2}' /proc/self/mounts | tac | while read -r place; do
    umount --lazy -- "$(printf %b "$place")" 2> /dev/null || :
done
mount -t overlay overlay -o "lowerdir=$installed/etc:/etc" /etc
mount -t overlay overlay -o "lowerdir=$installed/usr:/usr" /usr
mount -t tmpfs tmpfs /run
mkdir -p /run/systemd/system /run/units /run/session
ln -s /usr/lib/systemd/system/scoutfs* /run/units/
export XDG_RUNTIME_DIR=/run/session SYSTEMD_UNIT_PATH=/run/units:
/usr/lib/systemd/systemd --user --unit=basic.target > /run/log 2>&1 < /dev/null &
until [[ -S /run/session/systemd/private ]]; do
    kill -0 $! || { echo "no systemd: $(< /run/log)"; exit 1; }
    sleep 0.05
done
bash -euo pipefail -c "$3"
