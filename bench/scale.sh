#!/usr/bin/env bash
# Measures on computed volumes (docs/dev/computed-volume.md). Needs neither root nor FUSE.
#
#   bench/run scale curves [ROUNDS [SVG]]   what operations cost at 10^6 to 10^12 files; the fastest of 10 rounds. SVG: a file for a chart
#   bench/run scale compare [FILES]         a computed volume beside one that the engine makes; default 1000000
#
#   BENCH_DIR         where compare makes its volume, default TMPDIR or /tmp; some GiB for a million files
#   BENCH_CLASSPATH   classes and test classes, default: what `mvn -pl archive -am test-compile` has left
set -euo pipefail

root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
built=$(printf %s: "$root"/{core,common,archive}/target/{classes,test-classes})
case ${1:-} in
    curves) main=archive.agent.AgentMinute ;;
    compare) main=computed.Comparison ;;
    *)
        echo "usage: $0 curves [ROUNDS [SVG]] | compare [FILES]" >&2
        exit 2
        ;;
esac
if [[ -z ${BENCH_CLASSPATH:-} && ! -d $root/archive/target/test-classes/org/scoutfs/archive ]]; then
    echo "the tests are not built: mvn -pl archive -am test-compile" >&2
    exit 1
fi
exec "${JAVA25_HOME:-/usr/lib/jvm/temurin-25-jdk-amd64}/bin/java" -Xmx3g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED \
    --add-opens=java.base/java.lang=ALL-UNNAMED -Djava.io.tmpdir="${BENCH_DIR:-${TMPDIR:-/tmp}}" \
    -cp "${BENCH_CLASSPATH:-${built%:}}" "org.scoutfs.$main" "${@:2}"
