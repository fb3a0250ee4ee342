# Sourced by calls.sh and peers.sh, which need root. They run in namespaces of their own for processes, mounts and the network, so that
#
#   - whatever they start ends with them, also after Ctrl-C, a signal or a time limit: the kernel ends the daemons and drops the mounts
#   - servers have no address but loopback ones, and nobody outside can reach them
#   - ports, /run and logs of services that the machine runs itself are not touched
#
#   BENCH_DIR        where all files lie, default: a new directory below TMPDIR or /var/tmp
#   LOOP_DIRECT_IO   on: loop devices bypass the page cache of the disk below them; default off, as losetup has it
#   SCOUTFS          the command, default: ./scoutfs of this source tree

root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
scoutfs=${SCOUTFS:-$root/scoutfs}
work=${BENCH_WORK:-}

# Runs this script again in its namespaces and ends; returns there. $1: seconds after which all is given up, 0 for never. Then the
# script's arguments.
enter_private() {
    local limit=$1
    shift
    if [[ -n $work ]]; then
        furnish
        return
    fi
    if ((EUID != 0)); then
        echo "this needs root: it mounts file systems" >&2
        exit 1
    fi
    work=$(mktemp -d "${BENCH_DIR:-${TMPDIR:-/var/tmp}}/scoutfs-bench.XXXXXX")
    inner=
    watch=
    trap leave EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM HUP
    BENCH_WORK=$work setpriv --pdeathsig KILL \
        unshare --net --mount --propagation slave --pid --fork --kill-child --mount-proc "$BASH" "$0" "$@" &
    inner=$!
    if ((limit)); then
        setpriv --pdeathsig KILL sleep "$limit" &
        watch=$!
        wait -n "$inner" "$watch" && status=0 || status=$?
        if ! kill -0 "$watch" 2> /dev/null; then
            echo "given up after $limit s" >&2
            exit 124
        fi
        exit "$status"
    fi
    wait "$inner" && exit 0 || exit $?
}

# The first process of the namespace ends last, so nothing is in use when it has ended.
leave() {
    local status=$? first device
    set +e
    trap '' INT TERM HUP
    [[ -n $watch ]] && kill "$watch" 2> /dev/null
    if [[ -n $inner ]]; then
        disown "$inner" 2> /dev/null # if it still runs; or the shell reports it as killed
        first=$(pgrep -P "$inner")
        kill -KILL "$inner" 2> /dev/null # takes the first process along
        while [[ -n $first ]] && grep -qs '^State:[[:space:]]*[^Z[:space:]]' "/proc/$first/status"; do
            sleep 0.05
        done
    fi
    losetup --noheadings --output NAME,BACK-FILE | while read -r device file; do
        [[ $file == "$work"/* ]] && losetup --detach "$device"
    done
    rm -rf -- "$work"
    declare -F restore > /dev/null && restore
    exit "$status"
}

furnish() {
    ip link set lo up
    mount -t tmpfs tmpfs /run
    mkdir -p /run/lock
    printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$(hostname)" > "$work/hosts"
    mount --bind "$work/hosts" /etc/hosts
    trap 'status=$?; if ((status)) && [[ -f $work/daemon.log ]]; then tail -n 20 "$work/daemon.log" >&2; fi' EXIT
}

# Makes a sparse file of size $2 named $1 and a loop device over it, named by variable $1.
loop() {
    truncate -s "$2" "$work/$1.img"
    local device
    device=$(losetup --find --show --direct-io="${LOOP_DIRECT_IO:-off}" "$work/$1.img")
    printf -v "$1" %s "$device"
}

# An ext4 at $work/ext4 and a scoutfs at $work/scoutfs, on loop devices over one disk, with default options.
mount_both() {
    loop ext4 64G
    loop meta 64G
    loop data 64G
    mkdir "$work/ext4" "$work/scoutfs"
    # no background zeroing of inode tables while we measure
    mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$ext4"
    mount -t ext4 "$ext4" "$work/ext4"
    "$scoutfs" mkfs -Q 0,127.0.0.1,42000 "$meta" "$data" > /dev/null
    "$scoutfs" mount -o "quorum_slot_nr=0,metadev_path=$meta" --log "$work/daemon.log" "$data" "$work/scoutfs"
    losetup --detach "$ext4" "$meta" "$data" # once nobody has them open: whatever ends this script, they go too
}

# The workload of the benchmarks, with the arguments given.
#
#   BENCH_CLASSPATH  its classes, default: what Maven made last (mvn -Dquick -Dmaven.test.skip -pl bench -am package)
#
# The flags of its JVM are those of the daemon, because the engine may run in it.
workload() {
    "${JAVA25_HOME:-/usr/lib/jvm/temurin-25-jdk-amd64}/bin/java" -XX:+UseSerialGC -Xmx1g -XX:MaxDirectMemorySize=4g \
        --enable-native-access=ALL-UNNAMED -cp "$classpath" org.scoutfs.bench.Workload "$@"
}

classpath=${BENCH_CLASSPATH:-$("$root/bench/classpath")}
