#!/usr/bin/env bash
# Stores, releases and stages files over HTTPS, beside restic for a near MinIO server and beside rclone for a distant one. It measures an agent that has run
# for a while, until it is idle again, and fresh commands. It prints the time of each step, the processor time of each process, and the ratios of the rates.
# Needs root, FUSE, openssl, age, and micromamba to install the peers. Other users must be able to read the command.
#
#   bench/run transfers [--rounds N] [--only agent|fresh] [CASE...]      default: 3 rounds of the cases small, large, far-large, far-many, two-stores and encrypted
#
#   BENCH_ROUND_TRIP_MS   of the distant server, default 30
#   BENCH_MEGABYTES       its limit for each connection and second, default 20
#   BENCH_AGENT_OPTS      options for the JVM of the agent, such as those that record a profile
#   MINIO                 the program of the server, default: the current minio
#
# and the variables of private.sh.
set -euo pipefail

BENCH_CLASSPATH=unused
# shellcheck source=bench/private.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
# shellcheck source=bench/programs.sh
. "$root/bench/programs.sh"
use_current restic rclone minio
enter_private 7200 "$@"
# The figures depend on whether the processor has SHA instructions.
echo "SHA instructions: $(grep -q -w -e sha_ni -e sha2 /proc/cpuinfo && echo yes || echo no)"

chmod 755 "$work"
cd "$work"
SCOUTFS=$scoutfs python3 -B "$root/bench/transfers.py" "$@"
