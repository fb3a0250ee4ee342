#!/usr/bin/env bash
# Compares how long short commands take with two packages. Each is installed, and they take turns on one mounted volume. Needs root.
#
#   bench/run commands BEFORE.tar.xz AFTER.tar.xz [ROUNDS]      default: 15 rounds
#
# Prints medians in seconds. On a busy machine only the processor time means something.
set -euo pipefail
if (($# < 2 || $# > 3)) || [[ ! -f $1 || ! -f $2 || ! ${3:-15} =~ ^[1-9][0-9]*$ ]]; then
    echo 'usage: bench/commands.sh BEFORE.tar.xz AFTER.tar.xz [ROUNDS]' >&2
    exit 1
fi
# shellcheck source=private.sh
BENCH_CLASSPATH=none source "$(dirname -- "$(readlink -f -- "$0")")/private.sh"
enter_private 1800 "$@"
export LC_ALL=C.UTF-8
rounds=${3:-15}

install_as() {
    mkdir "$work/$1.tree"
    tar -C "$work/$1.tree" --strip-components=1 -xf "$2"
    "$work/$1.tree/packaging/install.sh" "$work/$1" > /dev/null
}

# Of the expression $2 over the lines of file $1.
median() {
    awk "{ print $2 }" "$1" | sort -g | sed -n "$(((rounds + 1) / 2))p"
}

# $1: what the table calls the command that follows.
compare() {
    local round side TIMEFORMAT='%R %U %S' wall="\$1" cpu="\$2 + \$3"
    rm -f -- "$work"/*.times
    for ((round = 0; round < rounds; round++)); do
        for side in before after; do
            # A site with one store is not well, so status ends with 1.
            { time "$work/$side/bin/scoutfs" "${@:2}" > /dev/null 2>&3 || [[ $1 == status ]]; } 3>&2 2>> "$work/$side.times"
        done
    done
    awk -v name="$1" -v a="$(median "$work/before.times" "$wall")" -v b="$(median "$work/after.times" "$wall")" \
        -v c="$(median "$work/before.times" "$cpu")" -v d="$(median "$work/after.times" "$cpu")" \
        'BEGIN { printf "%-14s %7.2f %7.2f %6.2f   %7.2f %7.2f %6.2f\n", name, a, b, b / a, c, d, d / c }'
}

install_as before "$1"
install_as after "$2"
# The earlier package makes the site. It may refuse a store of the later one, and would then have less to do.
scoutfs=$work/before/bin/scoutfs
mkdir "$work/volume"
truncate -s 64G "$work/meta" "$work/data"
"$scoutfs" mkfs -Q 0,127.0.0.1,42000 "$work/meta" "$work/data" > /dev/null
"$scoutfs" mount -o "quorum_slot_nr=0,metadev_path=$work/meta" --log "$work/daemon.log" "$work/data" "$work/volume"
"$scoutfs" archive store add -p "$work/volume" store "$work/store" > /dev/null
echo contents > "$work/volume/file"
"$scoutfs" archive run --once -p "$work/volume" > /dev/null

printf '%-14s %22s   %22s\n' '' elapsed 'processor time'
printf '%-14s %7s %7s %6s   %7s %7s %6s\n' '' before after ratio before after ratio
compare stat stat "$work/volume/file"
compare df df -p "$work/volume"
compare status status
compare 'archive state' archive state "$work/volume/file"
"$scoutfs" umount "$work/volume"
