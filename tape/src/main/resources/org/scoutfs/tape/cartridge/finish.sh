#!/bin/bash
# Run this in the directory into which tar has extracted ScoutFS cartridges. It leaves the latest version of each file
# under its name, joins files that are in pieces, and checks the sums. It names each file that is not right.
export LC_ALL=C
umask 077

# Prints a line for each version: path, whether it is void, inode, version, time of writing, last piece, sum.
# The time of a copy whose first cartridge was not extracted is that of its last change.
versions() {
    { find scoutfs -name header -exec cat {} +; find scoutfs -name index -exec cat {} +; } | awk '
        $1 == "part" { next }
        { split("", v); for (i = 2; i <= NF; i++) { n = index($i, "="); v[substr($i, 1, n - 1)] = substr($i, n + 1) } }
        $1 == "scoutfs-archive" { here = v["labelling"] "-" v["file"]; written[here] = v["written"] }
        $1 == "file" && v["to"] == v["size"] {
            first = ("origin" in v) ? v["origin"] : here; sub(/^.*\//, "", first); sub(/@.*/, "", first)
            print (v["path"] == "" ? "%00" v["inode"] : v["path"]), ("void" in v), v["inode"], v["data_version"],
                (first in written ? written[first] : v["mtime"]), v["piece"], ("sha256" in v ? v["sha256"] : "-")
        }'
}

# Keeps for each path the last version of the file that got this path last.
latest() {
    sort -k 1,1 -k 2,2n -k 3,3n -k 4,4nr -k 5,5n | awk '
        $1 "" != path { if (NR > 1) print best; path = $1 ""; best = $0; void = $2; inode = $3; time = $5 }
        $2 == void && $3 "" != inode { inode = $3; if ($5 >= time) { best = $0; time = $5 } }
        END { if (NR > 0) print best }'
}

# tar has put each file into a directory of its own, because a name may have been both a file and a directory. The directory gets such a name.
unpack() {
    local path inode version name file
    while read -r path _ inode version _; do
        path=${path//\\/\\\\}
        printf -v name 'files/%b' "${path//%/\\x}"
        [[ -d ${name%/*} || -e inodes/$inode.$version || -e pieces/$inode.$version/inodes ]] || mkdir -p -- "${name%/*}"
    done < <(versions | latest)
    [[ -d unplaced ]] || return 0
    while IFS= read -r -d '' file; do
        name=files/${file#*/} name=${name%/*}
        [[ -d $name ]] && name+=.~file~
        [[ -d ${name%/*} ]] || mkdir -p -- "${name%/*}"
        mv -T --backup=numbered -- "$file" "$name"
    done < <(find unplaced -type f -name '*~' -print0 | sort -zV; find unplaced -type f ! -name '*~' -print0)
    find unplaced -type d -empty -delete
}

has_sum() { [[ -f $1 && $(sha256sum < "$1") == "$2  -" ]]; }

# Puts the right bytes under each name, and prints the lines for sha256sum.
place() {
    local path void inode version piece sum name pieces older
    while read -r path void inode version _ piece sum; do
        path=${path//\\/\\\\}
        printf -v name 'files/%b' "${path//%/\\x}"
        [[ -e inodes/$inode.$version || -e pieces/$inode.$version/inodes ]] && name=inodes/$inode.$version
        pieces=pieces/$inode.$version/$name
        if [[ -d $name ]]; then
            name+=.~file~
            printf '%q: a directory has had the same name\n' "$name" >&2
        fi
        if ((void)); then
            printf -v sum '%064d' 0
        elif ((piece > 0)); then
            mkdir -p -- "${name%/*}"
            # shellcheck disable=SC2216 # This cp does read its standard input.
            cat -- "$pieces"/???????? "$pieces"/????????.last | cp --sparse=always --remove-destination /dev/stdin "$name"
            cp --attributes-only -p -- "$pieces"/????????.last "$name"
        elif [[ -e $name.~1~ ]] && ! has_sum "$name" "$sum"; then
            for older in "$name".~*~; do
                has_sum "$older" "$sum" && cp -p --backup=numbered -- "$older" "$name" && break
            done
        fi
        name=${name//\\/\\\\} name=${name//$'\n'/\\n} name=${name/%$'\r'/\\r}
        if [[ $sum == - ]]; then echo "$name: has no sum, and is not checked" >&2; else printf '\\%s  %s\n' "$sum" "$name"; fi
    done
}

echo 'It knows only the files on these cartridges, and cannot tell whether others are missing:'
find scoutfs -name header -exec cat {} + | grep -o ' barcode=[^ ]*' | cut -d = -f 2 | sort -u | paste -sd ' '

unpack
# The first line keeps the list from being empty.
{ sha256sum /dev/null; versions | latest | place; } | sha256sum --quiet -c && echo 'All files that have a sum are right.'
