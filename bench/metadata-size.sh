#!/usr/bin/env bash
# Prints how many bytes of the metadata device a file takes: first with a name and contents, then archived and
# released, then with an extended attribute of its own.
# Needs root and FUSE.
#
#   bench/run metadata-size [FILES]      default 200000, in directories of 1000
#
#   BENCH_DIR    where the volume lies, default: a new directory below TMPDIR or /tmp; 10 KiB for each file
#   SCOUTFS      the command, default: ./scoutfs of this source tree
#   BENCH_PORT   a port on the loopback address, default 42870
set -euo pipefail

root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
scoutfs=${SCOUTFS:-$root/scoutfs}
files=${1:-200000}
work=$(mktemp -d "${BENCH_DIR:-${TMPDIR:-/tmp}}/scoutfs-metadata.XXXXXX")
clean() {
    "$scoutfs" umount "$work/mnt" 2> /dev/null || true
    rm -rf -- "$work"
}
trap clean EXIT

# Used blocks of 64 KiB, once no log tree is left to merge and two looks agree.
used() {
    local before=-1 now=0
    sync "$work/mnt"
    while [[ $now != "$before" ]] || ! grep -qx 'unmerged_trees 0' /run/scoutfs/"$ident"/volume_figures; do
        sleep 12
        before=$now
        now=$("$scoutfs" df -p "$work/mnt" | awk '$1 == "MetaData" {print $4}')
    done
    echo "$now"
}

report() {
    printf '%-30s %5d bytes for each file\n' "$1" $((($(used) - empty) * 65536 / files))
}

mkdir "$work/mnt" "$work/store"
truncate -s 64G "$work/meta.img" "$work/data.img"
"$scoutfs" mkfs -Q "0,127.0.0.1,${BENCH_PORT:-42870}" "$work/meta.img" "$work/data.img" > /dev/null
mounted=$("$scoutfs" mount -o "metadev_path=$work/meta.img,quorum_slot_nr=0" "$work/data.img" "$work/mnt")
ident=${mounted##*\(}
ident=${ident%\)}
empty=$(used)

python3 - "$work/mnt" "$files" << 'END'
import os, sys
for i in range(int(sys.argv[2])):
    directory = "%s/%05d" % (sys.argv[1], i // 1000)
    if i % 1000 == 0:
        os.mkdir(directory)
    with open("%s/file-%03d.dat" % (directory, i % 1000), "wb") as file:
        file.write(b"contents")
END
report "name and contents"

"$scoutfs" archive store add -p "$work/mnt" store "$work/store" --packed > /dev/null
"$scoutfs" archive settings -p "$work/mnt" --min-copies 1 --release-after 0 > /dev/null
"$scoutfs" archive run -p "$work/mnt" --once > "$work/archive.log" 2>&1
[[ $("$scoutfs" usage --json --depth 0 "$work/mnt") == *'"online_bytes":0,'* ]] || { cat "$work/archive.log" >&2; exit 1; }
report "archived and released"

find "$work/mnt" -type f -print0 | xargs -0 setfattr -n user.note -v "an attribute with fifty bytes, as programs keep some"
report "with another attribute"
