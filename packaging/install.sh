#!/usr/bin/env bash
# Installs the built scoutfs command, its acceptance test, the helpers of mount(8) and umount(8), the fence agent with its scripts, the units of systemd, manual pages,
# completion, the rotation of logs, and the header of the ioctls: at the paths of the reference's packages. Volumes may stay mounted.
#
#   packaging/install.sh PREFIX     for instance /usr or /usr/local
#   DESTDIR                         put in front of everything, for making packages
set -euo pipefail

[[ $# -eq 1 && $1 == /* ]] || { echo 'usage: install.sh PREFIX    (absolute, for instance /usr)' >&2; exit 1; }
prefix=${1%/}
dest=${DESTDIR:-}$prefix
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)

jar=
for candidate in "$root"/app/target/scoutfs-app-*.jar "$root"/app/target/quick/scoutfs-app-*.jar; do
    case $candidate in
        *-tests.jar | *-sources.jar | *-javadoc.jar) ;;
        *) if [[ -f $candidate && $candidate -nt $jar ]]; then jar=$candidate; fi ;;
    esac
done
[[ -n $jar ]] || { echo "not built yet: run '$root/scoutfs --version' once, or 'mvn package'" >&2; exit 1; }

home=$dest/lib/scoutfs
rm -rf -- "$home/app" "$home/runtime"
install -d "$home/app/target/lib" "$dest/bin" "$dest/sbin"
if [[ -d $root/runtime ]]; then
    cp -a --no-preserve=ownership -- "$root/runtime" "$home/runtime"
fi
install -m 644 "$jar" "${jar%/*}"/*.classes "$home/app/target/"
install -m 644 "${jar%/*}"/lib/*.jar "$home/app/target/lib/"
install -m 755 "$root/scoutfs" "$root"/packaging/{keep-version,link-configuration,replace-units,classes/make-archives} "$home/"
ln -sfn ../lib/scoutfs/scoutfs "$dest/bin/scoutfs"
# where the reference's package has it
ln -sfn ../lib/scoutfs/scoutfs "$dest/sbin/scoutfs"
install -m 755 "$root/packaging/scoutfs-sysfs-shadow" "$dest/sbin/scoutfs-sysfs-shadow"
rm -rf -- "$home/acceptance"
install -d "$home/acceptance"
install -m 644 "$root"/packaging/acceptance/*.py "$home/acceptance/"
install -m 755 "$root/packaging/acceptance/scoutfs-acceptance" "$home/acceptance/"
ln -sfn ../lib/scoutfs/acceptance/scoutfs-acceptance "$dest/bin/scoutfs-acceptance"

for helper in mount.scoutfs umount.fuse.scoutfs; do
    sed "s|@SCOUTFS@|$prefix/bin/scoutfs|" "$root/packaging/$helper" > "$dest/sbin/$helper"
    chmod 755 "$dest/sbin/$helper"
done
ln -sfn mount.scoutfs "$dest/sbin/mount.fuse.scoutfs"
ln -sfn mount.scoutfs "$dest/sbin/mount.fuseblk.scoutfs"
ln -sfn umount.fuse.scoutfs "$dest/sbin/umount.fuseblk.scoutfs"

install -d "$dest/include/scoutfs"
install -m 644 "$root/packaging/include/scoutfs/ioctl.h" "$dest/include/scoutfs/"

agent=$dest/libexec/scoutfs-fenced
# Under /usr the configuration belongs into /etc, where the agent looks for it.
case $prefix in
    /usr | /usr/local) etc=${DESTDIR:-}/etc ;;
    *) etc=$dest/etc ;;
esac
install -d "$agent" "$dest/lib/systemd/system" "$dest/share/doc/scoutfs" "$etc/scoutfs" "$etc/logrotate.d"
install -m 644 "$root/packaging/scoutfs.logrotate" "$etc/logrotate.d/scoutfs"
if [[ ! -e $etc/scoutfs/archive.conf ]]; then
    install -m 600 "$root/packaging/archive.conf" "$etc/scoutfs/archive.conf"
fi
install -m 755 "$root"/packaging/fence/* "$agent/"
# The scripts, the unit and the example name the agent's directory as it is under /usr.
sed "s|@SCOUTFS@|$prefix/bin/scoutfs|" "$root/packaging/scoutfs-fenced" > "$agent/scoutfs-fenced"
chmod 755 "$agent/scoutfs-fenced"
sed -i "s|/usr/libexec|$prefix/libexec|" "$agent"/fence-*
for unit in "$root"/packaging/scoutfs*.service "$root"/packaging/monitoring/scoutfs-*.service; do
    sed "s|/usr/|$prefix/|g" "$unit" > "$dest/lib/systemd/system/${unit##*/}"
done
# Earlier versions had these units.
rm -f -- "$dest"/lib/systemd/system/scoutfs-{prune,scrub,verify}@.{service,timer} "$etc"/systemd/system/*.wants/scoutfs-{prune,scrub,verify}@*.timer
rm -f -- "$dest"/lib/systemd/system/scoutfs-{archive,quota}@.service
"$root/packaging/replace-units" "$etc/systemd/system" "$prefix/lib/systemd/system"
# Installed pages may have names that are no longer used.
rm -f -- "$dest"/share/doc/scoutfs/*.md
install -m 644 "$root"/docs/*.* "$dest/share/doc/scoutfs/"
install -d "$dest/share/doc/scoutfs/monitoring"
install -m 644 "$root"/packaging/monitoring/{dashboard.json,scoutfs.rules.yml} "$dest/share/doc/scoutfs/monitoring/"
sed -i "s|/usr/libexec|$prefix/libexec|" "$dest/share/doc/scoutfs/"{cluster,fencing}.md
sed "s|/usr/libexec|$prefix/libexec|" "$root/packaging/scoutfs-fenced.conf.example" > "$etc/scoutfs/scoutfs-fenced.conf.example"

if [[ -z ${DESTDIR:-} ]]; then
    "$home/keep-version" switch
    "$home/keep-version" prune
fi

# Both come from the command's own model.
man=$dest/share/man
completions=$dest/share/bash-completion/completions
install -d "$man/man5" "$man/man7" "$man/man8" "$completions"
for page in "$root"/packaging/man/*.[578]; do
    install -m 644 "$page" "$man/man${page##*.}/"
done
"$("$home/scoutfs" --java-home)/bin/java" --enable-native-access=ALL-UNNAMED -XX:-UsePerfData -cp "$jar" org.scoutfs.app.ManPageMain > "$man/man8/scoutfs.8"
"$home/scoutfs" completion bash > "$completions/scoutfs"

echo "installed $prefix/bin/scoutfs, the helpers in $prefix/sbin, the fence agent in $prefix/libexec/scoutfs-fenced"
if [[ -z ${DESTDIR:-} && $(readlink -f -- "$prefix/sbin") != "$(readlink -f -- /sbin)" ]]; then
    echo "mount(8) looks for helpers in /sbin only; for 'mount -t scoutfs' link them there:"
    echo "  ln -s $prefix/sbin/{mount.scoutfs,mount.fuse.scoutfs,mount.fuseblk.scoutfs,umount.fuse.scoutfs,umount.fuseblk.scoutfs} /sbin/"
fi
