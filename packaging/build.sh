#!/usr/bin/env bash
set -euo pipefail

usage='usage: packaging/build.sh [--version VERSION] [--output DIR] [--compression LEVEL] [deb | rpm | tar]...

Makes packages of scoutfs, each with the Java runtime that it needs, from a clone of the repository. If no kind is named: all for which this
machine has the tools.
Builds the command first if it is not built or sources have changed.

  --version VERSION   of the packages; default: the project'\''s, for snapshots with the time of the last commit
  --output DIR        where they go; default: target/packages
  --compression LEVEL of xz, 0 to 9, default 6: a minute of processor time for each package; 0 needs a sixth of that

Needs Linux, Maven, a JDK 25 with jlink, xz; dpkg-deb for a .deb; rpmbuild for an .rpm. The packages are for the processor that this runs on.'

die() {
    printf 'build.sh: %s\n' "$*" >&2
    exit 1
}

root=$(cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.." && pwd)
output=$root/target/packages
version=
compression=6
kinds=()
while (($# > 0)); do
    case $1 in
        -h | --help) echo "$usage"; exit 0 ;;
        --version | --output | --compression)
            (($# > 1)) || die "$1 needs a value"
            declare "${1#--}=$2"
            shift
            ;;
        deb | rpm | tar) kinds+=("$1") ;;
        *) die "unknown argument $1; see --help" ;;
    esac
    shift
done
[[ $compression == [0-9] ]] || die "--compression $compression is not in 0..9"

say() {
    printf '%s\n' "$*" >&2
}

declare -A tools=([deb]=dpkg-deb [rpm]=rpmbuild [tar]=xz)
if ((${#kinds[@]})); then
    for kind in "${kinds[@]}"; do
        type -P "${tools[$kind]}" > /dev/null || die "a $kind package needs ${tools[$kind]}; install it, or name other kinds"
    done
else
    for kind in deb rpm tar; do
        if type -P "${tools[$kind]}" > /dev/null; then
            kinds+=("$kind")
        else
            say "no $kind package: that needs ${tools[$kind]}"
        fi
    done
    ((${#kinds[@]})) || die "install one of ${tools[*]}"
fi

# All files get the time of the last commit, so the same sources give the same packages.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --format=%ct 2> /dev/null || date +%s)}
export SOURCE_DATE_EPOCH
if [[ -z $version ]]; then
    version=$(sed -n 's|^    <version>\(.*\)</version>|\1|p' "$root/pom.xml")
    version=${version/-SNAPSHOT/\~$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)}
fi
# what both dpkg and rpm take
[[ $version =~ ^[0-9][A-Za-z0-9.+~]*$ ]] || die "version '$version' is not digits, letters, '.', '+', '~', with a digit first"

work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
mkdir -p -- "$output"
output=$(cd -- "$output" && pwd)

# The command knows best which Java it builds and runs with.
build_command() {
    local settings
    settings=$(SCOUTFS_DEV=1 SCOUTFS_JAVA_OPTS=-XshowSettings:properties "$root/scoutfs" --version 2>&1) || die "$settings"
    java_home=$(sed -n 's/^ *java\.home = //p' <<< "$settings")
    [[ -x $java_home/bin/jlink ]] || die "$java_home has no jlink; set SCOUTFS_JAVA_HOME to a whole JDK"
}

# Modules that jdeps finds, and those that are only looked up by name: signals, and what one needs to look into a daemon.
make_runtime() {
    "$java_home/bin/jlink" --add-modules java.base,java.logging,java.naming,java.xml,jdk.httpserver,jdk.net,jdk.unsupported,jdk.jcmd,jdk.jfr \
        --compress zip-6 --generate-cds-archive --vm server --no-header-files --no-man-pages --output "$tree/runtime" > /dev/null
    rm -f -- "$tree"/runtime/lib/server/classes_*.jsa
}

# Makes $tree: as a source tree that was built, without sources, and with a runtime.
make_tree() {
    local jar candidate
    mkdir -p -- "$tree/app/target"
    for candidate in "$root"/app/target/scoutfs-app-*.jar "$root"/app/target/quick/scoutfs-app-*.jar; do
        case $candidate in
            *-tests.jar | *-sources.jar | *-javadoc.jar) ;;
            *) if [[ -f $candidate && $candidate -nt ${jar:-} ]]; then jar=$candidate; fi ;;
        esac
    done
    cp -- "$jar" "$tree/app/target/"
    cp -r -- "${jar%/*}"/{lib,short.classes,long.classes} "$tree/app/target/"
    cp -r -- "$root"/{scoutfs,README.md,CHANGELOG.md,SECURITY.md,LICENSE,docs,packaging} "$tree/"
    rm -r -- "$tree"/packaging/{build.sh,classes/*.java,package,release} "$tree/docs/dev"
    make_runtime
    chmod -R u=rwX,go=rX -- "$tree"
    find "$tree" -exec touch -h -d "@$SOURCE_DATE_EPOCH" -- {} +
}

# Makes $stage: what the packages of distributions put where.
make_stage() {
    DESTDIR=$stage "$tree/packaging/install.sh" /usr > /dev/null
    install -m 755 "$root/packaging/package/hook" "$stage/usr/lib/scoutfs/hook"
    install -m 644 "$root/packaging/package/copyright" "$stage/usr/share/doc/scoutfs/copyright"
    find "$stage" -exec touch -h -d "@$SOURCE_DATE_EPOCH" -- {} +
}

# The C library that the packages need: 2.28 is the first with statx(), which the command calls. A distribution's JDK may ask for a newer one.
library_version() {
    {
        echo GLIBC_2.28
        find "$tree/runtime" -type f -exec grep -aohE 'GLIBC_2\.[0-9]+' {} +
    } | sort -uV | sed -n '$s/GLIBC_//p'
}

# Files only: the size of a directory depends on the file system.
installed_kib() {
    find "$stage"/{etc,usr} -type f -printf '%s\n' | awk '{ sum += int(($1 + 1023) / 1024) } END { print sum }'
}

# Fills in a template of packaging/package.
fill() {
    sed "s|@VERSION@|$version|; s|@GLIBC@|$(library_version)|; s|@ARCH@|$1|; s|@SIZE@|$(installed_kib)|; s|@STAGE@|$stage|; s|@FILES@|$work/files|" \
        "$root/packaging/package/$2"
}

make_tar() {
    tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -c "${tree##*/}" | xz -$compression -T 0 > "$output/${tree##*/}.tar.xz"
    echo "$output/${tree##*/}.tar.xz"
}

make_deb() {
    local arch script
    arch=$(dpkg --print-architecture)
    mkdir -- "$stage/DEBIAN"
    fill "$arch" control > "$stage/DEBIAN/control"
    (cd -- "$stage" && find etc -type f -printf '/%p\n' | sort) > "$stage/DEBIAN/conffiles"
    (cd -- "$stage" && find usr -type f -print0 | sort -z | xargs -0 md5sum) > "$stage/DEBIAN/md5sums"
    for script in preinst postinst prerm postrm; do
        install -m 755 "$root/packaging/package/$script" "$stage/DEBIAN/$script"
    done
    dpkg-deb --root-owner-group -Zxz "-z$compression" --build "$stage" "$output/scoutfs_$version-1_$arch.deb" > /dev/null
    rm -r -- "$stage/DEBIAN"
    echo "$output/scoutfs_$version-1_$arch.deb"
}

make_rpm() {
    local arch
    arch=$(uname -m)
    {
        echo '%defattr(-,root,root)'
        echo '%dir /etc/scoutfs'
        (cd -- "$stage" && find etc -type f -printf '%%config(noreplace) /%p\n')
        # directories of our own, and what is ours in others'
        (cd -- "$stage" && find usr \( -path '*/scoutfs' -o -path '*/scoutfs-fenced' -o ! -type d \) -printf '/%p\n' -prune)
    } > "$work/files"
    fill "$arch" scoutfs.spec > "$work/scoutfs.spec"
    rpmbuild -bb --quiet --nodeps --target "$arch" --define "_binary_payload w$compression.xzdio" --define "_topdir $work/rpm" --define "_rpmdir $output" \
        --define 'use_source_date_epoch_as_buildtime 1' --define 'clamp_mtime_to_source_date_epoch 1' --define '_buildhost localhost' \
        --define '_rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm' "$work/scoutfs.spec" > "$work/log" 2>&1 || die "$(< "$work/log")"
    echo "$output/scoutfs-$version-1.$arch.rpm"
}

tree=$work/scoutfs-$version-$(uname -m)
stage=$work/stage
say 'building the command ...'
build_command
say 'making its Java runtime ...'
make_tree
for kind in "${kinds[@]}"; do
    say "packing $kind ..."
    [[ $kind == tar || -d $stage ]] || make_stage
    "make_$kind"
done
