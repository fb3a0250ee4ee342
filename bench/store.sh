#!/usr/bin/env bash
# Archives many files of 4 KiB into an S3 server on the same machine, S3Proxy on files, and prints files per second, objects, and the agent's largest
# memory. Needs root, FUSE, and what `mvn -pl app -am test-compile` leaves.
#
#   bench/run store [FILES [OPTION...]]      default 1000000; the options are those of 'archive run', such as --copies 8
#
#   BENCH_DIR   where volume and bucket lie, default: a new directory below TMPDIR or /tmp; 8 KiB for each file
#   BENCH_MIB   also one file of so many MiB, default 0
#   MINIO       the program of a MinIO server, to take the place of S3Proxy
#   SCOUTFS     the command, default: ./scoutfs of this source tree
#   BENCH_PORT  two ports on the loopback address from this one on, default 42870
set -euo pipefail

root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
scoutfs=${SCOUTFS:-$root/scoutfs}
java=${JAVA25_HOME:-/usr/lib/jvm/temurin-25-jdk-amd64}/bin/java
files=${1:-1000000}
port=${BENCH_PORT:-42870}
export AWS_ACCESS_KEY_ID=bench AWS_SECRET_ACCESS_KEY=benchbench

work=$(mktemp -d "${BENCH_DIR:-${TMPDIR:-/tmp}}/scoutfs-store.XXXXXX")
server=
clean() {
    umount "$work/mnt" 2> /dev/null || true
    if [[ -n $server ]]; then
        kill "$server"
        wait "$server" || true
    fi
    rm -rf -- "$work"
}
trap clean EXIT

mkdir -p "$work/mnt" "$work/objects/bench"
cat > "$work/s3.conf" << EOF
s3proxy.endpoint=http://127.0.0.1:$((port + 1))
s3proxy.authorization=aws-v2-or-v4
s3proxy.identity=bench
s3proxy.credential=benchbench
jclouds.provider=filesystem-nio2
jclouds.identity=unused
jclouds.credential=unused
jclouds.filesystem.basedir=$work/objects
EOF
if [[ -n ${MINIO:-} ]]; then
    MINIO_ROOT_USER=bench MINIO_ROOT_PASSWORD=benchbench MINIO_UPDATE=off MINIO_BROWSER=off \
        "$MINIO" server --quiet --address "127.0.0.1:$((port + 1))" "$work/objects" > "$work/s3.log" 2>&1 &
else
    "$java" -jar "$root/app/target/s3proxy/s3proxy-jar-with-dependencies.jar" --properties "$work/s3.conf" > "$work/s3.log" 2>&1 &
fi
server=$!

truncate -s 64G "$work/meta.img" "$work/data.img"
"$scoutfs" mkfs -Q "0,127.0.0.1,$port" "$work/meta.img" "$work/data.img" > /dev/null
"$scoutfs" mount -o "metadev_path=$work/meta.img,quorum_slot_nr=0" "$work/data.img" "$work/mnt"
python3 - "$files" << 'EOF' | "$scoutfs" copy - "$work/mnt/"
import io, os, sys, tarfile
contents = os.urandom(1 << 20)
with tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as tar:
    for i in range(int(sys.argv[1])):
        file = tarfile.TarInfo("files/%04d/%07d" % (i // 1000, i))
        file.size = 4096
        start = i * 4099 % ((1 << 20) - 4096)
        tar.addfile(file, io.BytesIO(i.to_bytes(8, "little") + contents[start:start + 4088]))
EOF
if ((${BENCH_MIB:-0} > 0)); then
    head -c "${BENCH_MIB}M" /dev/urandom > "$work/mnt/large"
fi
sync -f "$work/mnt"

"$scoutfs" archive store add -p "$work/mnt" far s3://bench/files --endpoint "http://127.0.0.1:$((port + 1))"
"$scoutfs" archive settings -p "$work/mnt" --min-copies 1 > /dev/null
"$scoutfs" archive run -p "$work/mnt" --once "${@:2}" > "$work/run.log" 2>&1 &
agent=$!
until grep -q "this agent archives" "$work/run.log"; do
    kill -0 "$agent" || { cat "$work/run.log" >&2; exit 1; }
    sleep 0.1
done
started=$(date +%s%N)
memory=0
while kill -0 "$agent" 2> /dev/null; do
    now=$(awk '/VmHWM/ {print $2}' "/proc/$agent/status" 2> /dev/null || true)
    memory=$((${now:-0} > memory ? now : memory))
    sleep 0.1
done
wait "$agent"
ended=$(date +%s%N)
tail -n 1 "$work/run.log"
echo "$((files * 1000000000 / (ended - started))) files/s in $(((ended - started) / 1000000)) ms, $(find "$work/objects/bench" -type f | wc -l) objects, at most $((memory >> 10)) MiB of memory"
