# shellcheck shell=bash
# Sourced after private.sh by the benchmarks that compare with other file systems.
# shellcheck disable=SC2154  # private.sh sets work

# Installs what is missing of its arguments, each COMMAND:PACKAGE or FILE:PACKAGE.
# Packages may start their services at once; these must not, so a policy forbids it meanwhile.
install_missing() {
    local pair missing=() policy=/usr/sbin/policy-rc.d made=
    for pair; do
        [[ -e ${pair%%:*} ]] || type -P "${pair%%:*}" > /dev/null || missing+=("${pair#*:}")
    done
    ((${#missing[@]})) || return 0
    if ! type -P apt-get > /dev/null; then
        echo "not installed, for lack of apt-get: ${missing[*]}" >&2
        return 0
    fi
    echo "installing ${missing[*]}" >&2
    if [[ ! -e $policy ]]; then
        printf '#!/bin/sh\nexit 101\n' > "$policy"
        chmod 755 "$policy"
        made=1
    fi
    export DEBIAN_FRONTEND=noninteractive
    { apt-get update -qq && apt-get install -qq -y --no-install-recommends "${missing[@]}"; } > /dev/null ||
        echo "could not install ${missing[*]}" >&2
    [[ -z $made ]] || rm -f "$policy"
}

left_out() {
    echo "left out: $1: $2" >&2
}

# Whether something is mounted on $1, within 10 seconds.
appears() {
    local try
    for ((try = 0; try < 100; try++)); do
        mountpoint -q "$1" && return
        sleep 0.1
    done
    return 1
}

# Starts MooseFS in the ext4, and mounts it on each argument.
# The master refuses loopback addresses, so it gets one that is for documentation. It exists in this namespace alone, which has no way out.
moosefs() {
    local address=192.0.2.1 dir=$work/moosefs-server program place try
    for program in mfsmaster mfschunkserver mfsmount; do
        if ! type -P "$program" > /dev/null; then
            left_out MooseFS "needs $program"
            return 1
        fi
    done
    mkdir -p "$dir/master" "$dir/chunks" "$work/ext4/moosefs" "$@"
    cp /var/lib/mfs/metadata.mfs.empty "$dir/master/metadata.mfs"
    echo '* / rw,alldirs,maproot=0' > "$dir/exports"
    echo "$work/ext4/moosefs" > "$dir/disks"
    : > "$dir/topology"
    cat > "$dir/master.cfg" << END
WORKING_USER = root
WORKING_GROUP = root
DATA_PATH = $dir/master
EXPORTS_FILENAME = $dir/exports
TOPOLOGY_FILENAME = $dir/topology
END
    cat > "$dir/chunks.cfg" << END
WORKING_USER = root
WORKING_GROUP = root
DATA_PATH = $dir/chunks
HDD_CONF_FILENAME = $dir/disks
MASTER_HOST = $address
CSSERV_LISTEN_HOST = $address
END
    if {
        ip address add "$address/32" dev lo
        mfsmaster -c "$dir/master.cfg" start
        mfschunkserver -c "$dir/chunks.cfg" start
        for place; do
            for ((try = 0; try < 100; try++)); do
                mfsmount "$place" -H "$address" && break
                sleep 0.1
            done
        done
        # until a chunk server has come there is no room for data
        for ((try = 0; try < 200; try++)); do
            dd if=/dev/zero of="$1/ready" bs=4k count=1 conv=fsync status=none && break
            sleep 0.1
        done
        rm "$1/ready"
    } > "$dir/log" 2>&1 && appears "$1"; then
        return
    fi
    left_out MooseFS "$(grep -v '^$' "$dir/log" | tail -n 1)"
    return 1
}
