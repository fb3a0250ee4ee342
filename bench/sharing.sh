#!/usr/bin/env bash
# Two hosts share files: a hand-over, a pipeline with a poller, a spool directory, and creators in separate directories and in one.
# Compares two mounts of scoutfs with two of MooseFS, and with two clients of NFS-Ganesha on ext4. These clients are libnfs with NFS 3, so they
# need no kernel module, have no caches, and pay for no system calls. Needs root, and installs missing Debian packages.
#
#   bench/run sharing [ROUNDS]      default 3, after rounds that warm the daemons up
#
# BENCH_DIR, LOOP_DIRECT_IO and SCOUTFS are explained in private.sh.
set -euo pipefail

# shellcheck source=private.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
# shellcheck source=others.sh
source "$root/bench/others.sh"

if [[ -z $work && $EUID == 0 ]]; then
    install_missing mfsmaster:moosefs-master mfschunkserver:moosefs-chunkserver mfsmount:moosefs-client \
        ganesha.nfsd:nfs-ganesha-vfs rpcbind:rpcbind /usr/include/nfsc/libnfs.h:libnfs-dev
fi
enter_private 1800 "$@"

nfs() {
    local try
    mkdir -p "$work/ext4/nfs" /run/rpcbind
    cat > "$work/ganesha.conf" << END
NFS_CORE_PARAM { Protocols = 3; Enable_RQUOTA = false; Enable_NLM = false; }
NFSV4 { Graceless = true; RecoveryRoot = $work; }
NFS_KRB5 { Active_krb5 = false; }
EXPORT { Export_Id = 1; Path = $work/ext4/nfs; Protocols = 3; Access_Type = RW; Squash = none; FSAL { Name = VFS; } }
END
    if rpcbind && ganesha.nfsd -f "$work/ganesha.conf" -L "$work/ganesha.log" -p "$work/ganesha.pid"; then
        for ((try = 0; try < 100; try++)); do
            grep -qs 'NFS SERVER INITIALIZED' "$work/ganesha.log" && return
            sleep 0.1
        done
    fi
    left_out NFS "Ganesha has not started"
    return 1
}

mount_both
mkdir "$work/second" "$work/alone"
# The second host has devices of its own over the same images.
meta=$(losetup --find --show --direct-io="${LOOP_DIRECT_IO:-off}" "$work/meta.img")
data=$(losetup --find --show --direct-io="${LOOP_DIRECT_IO:-off}" "$work/data.img")
"$scoutfs" mount -o "metadev_path=$meta" --log "$work/second.log" "$data" "$work/second"
losetup --detach "$meta" "$data"
truncate -s 64G "$work"/alone-{meta,data}
"$scoutfs" mkfs -Q 0,127.0.0.1,42001 "$work"/alone-{meta,data} > /dev/null
"$scoutfs" mount -o "quorum_slot_nr=0,metadev_path=$work/alone-meta" --log "$work/alone.log" "$work/alone-data" "$work/alone"
others=()
if nfs; then
    others+=(--nfs "$work/ext4/nfs")
fi
if moosefs "$work"/moosefs{1,2}; then
    others+=(--moosefs "$work"/moosefs{1,2})
fi
"$root/bench/sharing.py" --rounds "${1:-3}" --scoutfs "$work"/{scoutfs,second,alone} "${others[@]}"
