#!/usr/bin/env bash
# Runs each job of an archive on an aged site, at several sizes, with a distant bucket. It prints requests, bytes, time, processor time and peak
# memory, and how they grow. Needs root, FUSE and faketime.
#
#   bench/run growth [FILES...]      default: 100000 1000000
#
#   BENCH_ROUND_TRIP_MS   default 30
#   BENCH_LOGS            a directory that gets the requests and the output of each job
#
# and the variables of private.sh. aged_site.py describes the site.
set -euo pipefail

BENCH_CLASSPATH=unused
# shellcheck source=bench/private.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
enter_private 0 "$@"
cd "$work"
SCOUTFS=$scoutfs python3 -B "$root/bench/growth_jobs.py" "$@"
