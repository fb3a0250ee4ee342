#!/usr/bin/env bash
# Breaks networks, devices and power of four hosts, and prints how long the healthy hosts stall. Needs root, FUSE, loop devices, ip, nft and python3.
#
#   bench/run failures [--timeouts default|short|test] [CASE...]     --help lists the cases
#
# The hosts are namespaces of this machine: see failures/cluster.py. Several runs may go on side by side. BENCH_DIR and SCOUTFS are explained in private.sh.
set -euo pipefail

BENCH_CLASSPATH=none
# shellcheck source=private.sh
. "$(dirname -- "$(readlink -f -- "$0")")/private.sh"

main=$root/bench/failures/main.py
if [[ " $* " == *' --help '* ]]; then
    exec python3 -B "$main" --help
fi
enter_private 0 "$@"
BENCH_WORK=$work SCOUTFS=$(realpath -s -- "$(type -P -- "$scoutfs")") python3 -B "$main" "$@"
