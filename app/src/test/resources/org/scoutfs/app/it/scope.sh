#!/usr/bin/env bash
# scope.sh SOURCE JAVA-HOME DIR
#
# Boots this machine's /usr as a container with systemd, an empty /etc and no network, and mounts a volume there from logins and units. DIR is empty.
# Prints a line for each check, and at the end "done". Runs as root in a mount namespace of its own.
set -euo pipefail

in_unit() {
    systemd-run --quiet --scope --unit="$1" -- "${@:2}"
}

# The units of the daemon and its guardian.
units() {
    local pid
    for pid in "$(cat /run/scoutfs/*/pid)" $(pgrep -f '[s]coutfs-guardian'); do
        sed -nE 's|^0::.*/||; T; s/-[0-9]+-[0-9a-f]+\././; p' "/proc/$pid/cgroup"
    done | sort -u
}

# A login that runs a command, leaves a process behind, and is ended as logind does with KillUserProcesses=yes.
login() {
    in_unit login bash -c '"$@" && { sleep 600 &> /dev/null & }' - "$@" > /dev/null
    systemctl stop login.scope
}

inside() {
    local scoutfs=$1/scoutfs options=metadev_path=/work/meta,quorum_slot_nr=0 before
    local mount=("$scoutfs" mount --log=/work/log -o "$options" /work/data /work/mnt)
    mkdir /work/mnt
    truncate -s 64G /work/meta /work/data
    "$scoutfs" mkfs -Q 0,127.0.0.1,42000 /work/meta /work/data > /dev/null

    login "${mount[@]}"
    touch /work/mnt/a
    echo "after the login: $(units)"
    login "$scoutfs" restart /work/mnt
    touch /work/mnt/b
    echo "after a restart from a login: $(units)"
    sync /work/mnt
    before=$(cat /run/scoutfs/*/pid)
    kill -KILL "$before"
    until [[ $(cat /run/scoutfs/*/pid 2> /dev/null) =~ ^[0-9]+$ && $(cat /run/scoutfs/*/pid) != "$before" ]]; do sleep 0.1; done
    echo "after a crash: $(units)"
    "$scoutfs" umount /work/mnt > /dev/null

    printf '#!/bin/sh\nSCOUTFS_JAVA_HOME=%q exec %q "$@"\n' "$SCOUTFS_JAVA_HOME" "$1/packaging/mount.scoutfs" > /work/helper
    chmod +x /work/helper
    mkdir /work/sbin
    cp /work/helper /work/sbin/mount.scoutfs
    mount -t overlay -o lowerdir=/work/sbin:/usr/sbin overlay /usr/sbin
    systemd-mount --quiet --fsck=no -t scoutfs -o "$options" /work/data /work/mnt
    echo "from a mount unit: $(units)"
    "$scoutfs" umount /work/mnt > /dev/null

    in_unit front "${mount[@]}" -f &> /dev/null &
    until [[ $(cat /run/scoutfs/*/state 2> /dev/null) == ready ]]; do sleep 0.1; done
    echo "in the foreground: $(units)"
    "$scoutfs" umount /work/mnt > /dev/null

    in_unit deaf env DBUS_SYSTEM_BUS_ADDRESS=unix:path=/work/no-bus "${mount[@]}" > /dev/null
    echo "without a bus: $(units), $(grep -c 'no scope of its own' /work/log) line in the log"
    "$scoutfs" umount /work/mnt > /dev/null

    # At shutdown this service stops after the logins' place in the order, and that one before the network.
    systemd-run --quiet --unit=network -p Wants=network.target -p Before=network.target -p RemainAfterExit=yes \
        -p "ExecStop=/bin/sh -c 'grep -c /work/mnt /proc/mounts > /work/mounts-at-network-stop'" true
    login "${mount[@]}"
    systemd-run --quiet --unit=user -p Wants=remote-fs.target -p After=remote-fs.target -p RemainAfterExit=yes \
        -p "ExecStop=/bin/sh -c 'touch /work/mnt/last && test -e /work/mnt/a && echo yes > /work/mounted-at-user-stop'" true
}

if [[ $1 == --inside ]]; then
    inside "$2"
    exit
fi

source=$1 java=$2 dir=$3
mount --make-rprivate /
mount -t tmpfs tmpfs /run
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mountpoint -q /sys/fs/fuse/connections || mount -t fusectl fusectl /sys/fs/fuse/connections
cgroup=/sys/fs/cgroup/scoutfs-scope-$$
trap 'find "$cgroup" -depth -type d -exec rmdir -- {} +' EXIT
mkdir "$cgroup" "$dir/work" "$dir/units" "$dir/root" "$dir/root/usr"
mount --bind -o ro /usr "$dir/root/usr"
cp -- "${BASH_SOURCE[0]}" "$dir/work/scope.sh"
cat > "$dir/units/check.service" << END
[Unit]
Wants=dbus.service
After=dbus.service
SuccessAction=poweroff
FailureAction=poweroff
[Service]
Type=oneshot
TimeoutStartSec=400
Environment=SCOUTFS_JAVA_HOME=$java
ExecStart=/bin/bash /work/scope.sh --inside $source
StandardOutput=append:/work/said
END
(
    echo $BASHPID > "$cgroup/cgroup.procs"
    exec systemd-nspawn --quiet --register=no --keep-unit --console=pipe --boot --volatile=yes "--directory=$dir/root" --private-network --resolv-conf=off \
        --bind=/dev/fuse --bind=/sys/fs/fuse/connections "--bind-ro=$source" "--bind-ro=$java" "--bind=$dir/work:/work" \
        "--bind=$dir/units:/etc/systemd/system" -- systemd.unit=check.service systemd.firstboot=off
) < /dev/null &> "$dir/console" || cat "$dir/console"
cat "$dir/work/said"
echo "at shutdown: mounted for its users: $(cat "$dir/work/mounted-at-user-stop"), mounts when the network stops: $(cat "$dir/work/mounts-at-network-stop")"
SCOUTFS_JAVA_HOME=$java "$source/scoutfs" check "$dir/work/meta" "$dir/work/data" > /dev/null
echo "done"
