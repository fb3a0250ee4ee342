#!/usr/bin/env bash
# Measures simulated clusters of many mounts (docs/dev/many-hosts.md). Needs neither root nor FUSE.
#
#   bench/run many-hosts [MOUNTS...]   one column for each size of cluster; default 1 3 10 100 250
#
#   BENCH_CLASSPATH   classes and test classes of core, default: what `mvn -pl core test-compile` has left
set -euo pipefail

target=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)/core/target
for mounts in "$@"; do
    if [[ ! $mounts =~ ^[1-9][0-9]{0,3}$ ]]; then
        echo "usage: $0 [MOUNTS...]" >&2
        exit 2
    fi
done
if [[ -z ${BENCH_CLASSPATH:-} && ! -d $target/test-classes/org/scoutfs/manyhosts ]]; then
    echo "the tests of core are not built: mvn -pl core test-compile" >&2
    exit 1
fi
exec "${JAVA25_HOME:-/usr/lib/jvm/temurin-25-jdk-amd64}/bin/java" -Xms3g -Xmx3g -XX:+UseSerialGC -XX:+UseTransparentHugePages \
    --enable-native-access=ALL-UNNAMED --add-opens=java.base/java.{lang,util,util.concurrent,util.concurrent.atomic}=ALL-UNNAMED \
    -cp "${BENCH_CLASSPATH:-$target/classes:$target/test-classes}" org.scoutfs.manyhosts.ManyHosts "$@"
