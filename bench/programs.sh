# shellcheck shell=bash
# Sourced by the benchmarks that use a bucket. The peers of a distribution are years old, and would make our figures look better than they are.

# Installs the latest rclone, restic, s5cmd and MinIO of conda-forge, puts them on the PATH, and prints the versions of the named programs.
# Call it before enter_private, which leaves no network.
use_current() {
    local prefix=${XDG_CACHE_HOME:-$HOME/.cache}/scoutfs/peers program version
    [[ -z ${BENCH_WORK:-} ]] || return 0
    if [[ ${BENCH_PEERS:-} != path ]]; then
        if [[ ! -x $prefix/bin/s5cmd || -z $(find "$prefix/installed" -mtime 0 2> /dev/null) ]]; then
            echo "installing the current rclone, restic, s5cmd and MinIO into $prefix" >&2
            if ! micromamba create -q -y -p "$prefix" --override-channels -c conda-forge rclone restic s5cmd minio-server >&2; then
                echo "the peers could not be installed: install micromamba, or set BENCH_PEERS=path to use the programs on the PATH" >&2
                exit 1
            fi
            touch "$prefix/installed"
        fi
        PATH=$prefix/bin:$PATH
    fi
    for program; do
        case $program in
            minio) version=$("${MINIO:-minio}" --version) ;;
            *) version=$("$program" version) ;;
        esac
        echo "version: ${version%%$'\n'*}"
    done
}
