#!/usr/bin/env bash
# Times each command that takes time, beside a peer that does the same job. It prints each step with the processor time of each process, and then the
# ratios of the rates. Needs root, FUSE, openssl, and micromamba to install the peers. Other users must be able to read the command.
#
#   bench/run archive [--rounds N] [--tree DIR] [--files N,N] [--steps STEP,STEP] [--stores N] [--encrypted] [PART...]
#
#   far          a running agent and a distant bucket, beside s5cmd and rclone: one large file, and a real tree
#   local        fresh commands and a directory store, beside restic and the tools of ext4: small files of a real tree, at two sizes
#   interfaces   the real tree through NFS, java.nio.file and Hadoop, beside ext4 through the same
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
# shellcheck source=bench/others.sh
. "$root/bench/others.sh"
use_current restic rclone s5cmd minio
if [[ -z $work ]] && [[ " $* " == *' interfaces '* || ! " $* " =~ \ (far|local)\  ]]; then
    install_missing ganesha.nfsd:nfs-ganesha-vfs rpcbind:rpcbind /usr/include/nfsc/libnfs.h:libnfs-dev
    mvn -q -B -f "$root/pom.xml" -Dquick -Dmaven.test.skip -pl hadoop -am package dependency:build-classpath -Dmdep.outputFile=target/classpath.txt
fi
enter_private 14400 "$@"
# The figures depend on whether the processor has SHA instructions.
echo "SHA instructions: $(grep -q -w -e sha_ni -e sha2 /proc/cpuinfo && echo yes || echo no)"

chmod 755 "$work"
BENCH_WORK=$work SCOUTFS=$scoutfs python3 -B "$root/bench/archive.py" "$@"
