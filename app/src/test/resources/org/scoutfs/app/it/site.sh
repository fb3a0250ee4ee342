#!/usr/bin/env bash
# The life of a site that has everything switched on, for WholeSiteIT. It runs in an empty directory and a private mount namespace.
# Arguments: the source tree, a free port, and the words of the scoutfs command. The AWS variables have the keys of the owner of a MinIO server.
#
# The hosts "one" and "two" have the volume on the directories of these names. "model" has what the volume should have.
set -Eeuo pipefail
source=$1 port=$2 launcher=("${@:3}") top=$PWD agents=()
trap 'echo "line $LINENO has failed, in the call at ${BASH_LINENO[*]}"; tail -n 30 said agent-*.log' ERR
trap clean_up EXIT
export MC_CONFIG_DIR=$top/mc SCOUTFS_KEYS=$top/keys SCOUTFS_MOUNT_PATH=$top/one
export MC_HOST_owner=http://$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY@${AWS_ENDPOINT_URL#*//} MC_HOST_host=http://host:host-secret@${AWS_ENDPOINT_URL#*//}
bucket=s3://tape/volume1
host_keys=(env AWS_ACCESS_KEY_ID=host AWS_SECRET_ACCESS_KEY=host-secret)

clean_up() {
    local host
    jobs -p | xargs -r kill -KILL 2> /dev/null || :
    for host in drill two one; do if mountpoint -q $host; then "${launcher[@]}" umount -f $host; fi; done
}
step() { echo "$SECONDS s: $*"; }
scoutfs() { "${host_keys[@]}" "${launcher[@]}" "$@" > said 2>&1; }
archive() { scoutfs archive "$@"; }
says() { grep -qE -- "$1" said; }
fails() { ! "$@"; }
await() {
    local end=$((SECONDS + 180))
    until "$@"; do
        ((SECONDS < end)) || return 1
        sleep 1
    done
}
from_manual() { sed -n "/$1/,/]}'/p" "$source/docs/archive-s3.md" | tr -d '\n' | cut -d "'" -f 2; }
# Prints a time that lies after all that has happened, and before all that follows.
now() {
    local time=$(($(date +%s) + 1))
    while (($(date +%s) <= time)); do sleep 0.1; done
    echo "@$time"
}
# equal MODEL TREE [OPTION ...] compares names, contents, owners, permissions, times, links, ACLs and attributes.
equal() { rsync -naHAXci --delete --filter '-x scoutfs.*' "${@:3}" "$1/" "$2/" > said && sed -i '\,^\.d.* \./$,d' said && [[ ! -s said ]]; }
# Makes the same change in the model, and on the host "two".
change() { (cd model && eval "$1") && (cd two && eval "$1"); }
random() { head -c "$1" /dev/urandom > "$2"; }

mount_hosts() {
    scoutfs mount -o metadev_path=meta,quorum_slot_nr=0 --log one.log data one
    scoutfs mount -o metadev_path=meta --log two.log data two
}
unmount_hosts() { scoutfs umount two && scoutfs umount one; }
start_agents() {
    local host
    for host in one two; do
        # shellcheck disable=SC2016 # The inner shell expands these.
        unshare --uts sh -c 'hostname "$0" && exec "$@"' $host "${host_keys[@]}" JDK_JAVA_OPTIONS=-Dscoutfs.upkeep_ms=5000 \
            "${launcher[@]}" archive run -p $host >> agent-$host.log 2>&1 &
        agents+=($!)
    done
    await two_stores_show '.* on (one|two)'
}
stop_agents() {
    local agent
    kill "${agents[@]}"
    for agent in "${agents[@]}"; do wait "$agent"; done
    agents=()
}
two_stores_show() { scoutfs status one || :; (($(sed -nE "/^ +\w+ +active +$1 /p" said | wc -l) == 2)); }
all_archived() { two_stores_show nothing; }
# An agent that stops leaves a state with all that it has archived.
save_state() { sync -f one two && await all_archived && stop_agents; }
journal_has() { archive journal && says "  $1"; }
all_is_well() { scoutfs status -p one && says 'All is well'; }
# Reads the bucket without Java, into the directory "far".
recover_far() {
    rm -rf copy far
    mc mirror -q owner/tape/volume1 copy > said
    fails grep -rqa -e confidential -e STAYS-ON-SITE copy
    fails python3 copy/recover.py copy extract far --key vault/far.key "$@" > said 2>&1
    says 'patients/list'
    fails grep -rqa STAYS-ON-SITE far
}
# Prints the owner, the number and the bytes of the model's files, without what these arguments of find leave out.
model_sums() { find model "$@" -type f -printf '%U %i %s\n' | sort -u | awk '{n[$1]++; s[$1] += $3} END {for (u in n) print u, n[u], s[u]}' | sort; }
# Prints the given expression of the columns c["NAME"] for each row of the report that was said.
reported() { tr -d '\r' < said | awk -F , 'NR == 1 {split($0, h)} NR > 1 && NF > 9 {for (i in h) c[h[i]] = $i; print '"$1"'}' | sort; }
report_equals_model() {
    "${host_keys[@]}" "${launcher[@]}" archive report --fresh --csv > said 2> report.log
    diff <(model_sums) <(reported 'c["uid"], c["files"], c["bytes"]')
    diff <(model_sums -name scratch -prune -o | cut -d ' ' -f 1,3) <(reported 'c["uid"], c["bytes_in_'"$1"'"] - c["past_bytes_in_'"$1"'"]')
    diff <(model_sums \( -name scratch -o -name patients \) -prune -o | cut -d ' ' -f 1,3) <(reported 'c["uid"], c["bytes_in_far"] - c["past_bytes_in_far"]')
}
# Prints the folders of a directory and of the bucket that have a word in a name or an object, decrypted and unpacked.
folders_with() {
    rm -rf copy
    mc mirror -q owner/tape/volume1 copy > said
    python3 - "$@" copy << 'END'
import gzip, pathlib, struct, subprocess, sys, zlib
found = set()
for path in (path for top in sys.argv[2:] for path in pathlib.Path(top).rglob("*") if path.is_file()):
    data = path.read_bytes()
    if data.startswith(b"age-encryption.org"):
        data = subprocess.check_output(["age", "-d", "-i", "vault/far.key", path])
    parts, at = [bytes(path), gzip.decompress(data) if path.suffix == ".gz" else data], 0
    while path.parent.name in ("segments", "table") and at < len(data) - 36:
        stored, unpacked = struct.unpack_from("<II", data, at + 4)
        parts += [zlib.decompress(data[at + 13:at + 13 + stored])] if stored != unpacked else []
        at += 13 + stored
    if any(sys.argv[1].encode() in part for part in parts):
        found.add("/".join(path.parts[:2]))
print(*sorted(found))
END
}

step 'Set up (archive-s3.md, encryption.md, stores.md, rules.md)'
mkdir one two drill keys vault cold next found
# Here "status" sees no mounts of other tests.
mkdir -p /run/scoutfs
mount -t tmpfs none /run/scoutfs
truncate -s 8M vault.img
mkfs.ext4 -q vault.img
mount -o loop vault.img vault
{
    mc mb --with-lock owner/tape
    from_manual '^echo .{"Version"' > hosts.json
    mc admin user add owner host host-secret
    mc admin policy create owner hosts hosts.json
    mc admin policy attach owner hosts --user host
    from_manual '^aws s3api put-bucket-lifecycle' | mc ilm rule import owner/tape
    age-keygen -o keys/far.key
} > said 2>&1
cp keys/far.key vault
truncate -s 64G meta
truncate -s 128M data
scoutfs mkfs --allow-small-size -Q "0,127.0.0.1,$port" meta data
mount_hosts
archive store add cold "$top/cold"
archive store add far $bucket --endpoint "$AWS_ENDPOINT_URL" --key keys/far.key
archive store set far --key-copy vault/far.key
archive settings --high-water 85 --low-water 75 --settle 1s --space-wait 1h
cat > rules.toml << 'END'
[[rule]]
name = "on-site"
path = "/patients"
stores = ["cold"]

[[rule]]
name = "scratch"
path = "/scratch"
archive = false

[[rule]]
name = "images"
files = "*.tif"
stub = "64K"
END
archive rules --set rules.toml
start_agents

step 'Move in more than the data device holds (moving-in.md)'
mkdir -p model/{patients,scratch,scans,projects/{a,b/empty}}
for number in {1..10}; do random 14M "model/scans/$number.tif"; done
for number in {1..60}; do { echo confidential && seq "$number" 2000; } > "model/projects/a/$number"; done
seq 400000 > model/projects/report
echo STAYS-ON-SITE | tee model/patients/gone > model/patients/list
echo NEVER-ARCHIVED > model/scratch/notes
truncate -s 30M model/projects/b/sparse
echo end >> model/projects/b/sparse
echo odd > model/projects/b/$'new\nline \xe4'
ln model/projects/report model/projects/b/link
ln -s ../report model/projects/b/symlink
chown -R 1234:99 model/projects/a
mkdir model/LEAVER-home
seq -f 'LEAVER-%g' 200000 > model/LEAVER-home/LEAVER-large
echo LEAVER-bytes > model/LEAVER-home/LEAVER-small
setfattr -n user.note -v LEAVER-note model/LEAVER-home/LEAVER-small
chown -R 4321 model/LEAVER-home
setfacl -m u:1234:r model/projects/report
setfattr -n user.note -v confidential model/projects
rsync -aHAXS --numeric-ids --whole-file model/ one/ > said 2>&1
sync -f one
await all_archived
(cd model && sha256sum scans/* projects/a/* patients/*) | sort > old.sums
(cd two && "${launcher[@]}" archive state --sums scans projects/a patients) | sort > said
cmp old.sums said
archive state two/scans
says '^(offline|partial|stub)\w* +2 '
await all_is_well
await grep -qs 'cold: verified [0-9]* objects' agent-{one,two}.log
archive verify --all
await all_is_well
fails grep -rqa NEVER-ARCHIVED cold
equal model two
report_equals_model cold
save_state
first=$(now)
cp -a model model.first
start_agents

step 'Get files back (users.md, backup.md)'
change 'rm projects/a/7 projects/a/8 patients/gone && mv projects/a/9 projects/b/9 && echo later > projects/b/9 && touch -d @1700000000 projects/{a,b,b/9} patients'
save_state
start_agents
archive prune
report_equals_model cold
reported 'c["uid"], c["past_bytes"], c["past_bytes_in_cold"], c["past_bytes_in_far"]' | grep -qxE "1234( $(cat model.first/projects/a/[789] | wc -c)){3}"
archive log one/projects
says 'files: . changed, [1-3] removed'
for stores in --path=one --store=$bucket --store=cold; do
    archive log "$stores" one/projects/a/7
    says removed
    fails says damaged
    archive ls "$stores" --at "$first" one/projects/a
    says 'archived +7$'
    fails says damaged
done
archive undelete --store $bucket --at "$first" /projects/a/7 --into found
cmp found/7 model.first/projects/a/7
await archive ls --deleted two/projects/a
says projects/a/8
archive undelete two/projects/a/8
cmp one/projects/a/8 model.first/projects/a/8
for file in two/projects/a/1*; do echo ransom > "$file"; done
mkdir -m 700 one/later
archive rollback one/projects --to "$first" --move-later one/later
rm -r one/later model/projects
cp -a model.first/projects model
equal model two
save_state

step 'Get the bucket back (backup.md)'
sound=$(now)
mc rm -r --force host/tape/volume1/{objects,packs}/ > said
fails archive verify --all
fails all_is_well
"${launcher[@]}" archive store rewind $bucket --to "$sound" > said 2>&1
archive store accept far
start_agents
await archive verify --all --repair
archive state two
fails says 'damaged|lost'
await all_is_well

step 'Replace the store that a rule names (replace-a-store.md)'
archive store add next "$top/next"
archive store retire cold
says 'may be switched off'
mv cold switched-off
archive rules
says 'stores = \["next"\]'
change 'echo STAYS-ON-SITE > patients/new && touch -d @1700000000 patients patients/new'
sync -f two
await all_archived
archive release two/patients two/projects
archive verify --all
await all_is_well
archive undelete --at "$first" two/patients/gone --into found
cmp found/gone model.first/patients/gone
equal model one
save_state

step 'Try a restore, then lose the volume and restore it (backup.md)'
truncate -s 64G drill.meta drill.data
# The file that a rule keeps out of the archive comes back empty, which gives the exit code 3.
archive restore --drill --store next -Q "0,127.0.0.1,$((port + 1))" drill.meta drill.data || (($? == 3))
scoutfs mount -o metadev_path=drill.meta,quorum_slot_nr=0 --log drill.log drill.data drill
archive verify --all -p drill
scoutfs umount drill
unmount_hosts
scoutfs check meta data
rm meta data drill.meta drill.data
truncate -s 64G meta data
archive restore --store $bucket --key keys/far.key meta data || (($? == 3))
says scratch/notes
mount_hosts
start_agents
equal model two --exclude notes
archive rules
says 'stores = \["next"\]'
change 'echo STAYS-ON-SITE > patients/newest && touch -d @1700000000 patients patients/newest'
sync -f two
await all_archived
archive prune --now
archive verify --all
await all_is_well

step 'Answer for the data (reports.md, purge.md)'
rm "$(find next/objects -type f -size +13M -print -quit)"
await archive verify --all --repair
await journal_has 'repair .* next .*/scans/'
for event in 'archive +(one|two) .* far .*/projects/a/7$' 'release .*/scans/' 'recall .*/scans/' 'undelete .* root .*/projects/a/8' 'policy .* root .*rules' 'policy .* retired into'; do
    says "  $event" || { echo "the journal lacks: $event" && false; }
done
change 'rm -r LEAVER-home scratch/notes && touch -d @1700000000 scratch'
found=$(folders_with LEAVER- next)
echo "$found" > said
says 'copy/catalog copy/journal .*copy/packs .*next/catalog next/journal next/objects'
fails archive purge --owner 4321
says 'would erase 2 removed files'
archive purge --owner 4321 --force || (($? == 3))
says 'not reached: store far: its bucket keeps the earlier versions'
says 'not reached: store cold: it is retired'
rm -r model.first/LEAVER-home
report_equals_model next
archive verify --all
await all_is_well
save_state
found=$(folders_with LEAVER- next)
echo "$found" > said
[[ -z $found ]]
unmount_hosts
scoutfs check meta data

step 'Read each store without this program (backup.md)'
python3 next/recover.py next extract near > said 2>&1 || says scratch/notes
equal model near --exclude notes
python3 next/recover.py next extract near.first --at "$first" > said 2>&1 || says scratch/notes
equal model.first near.first --exclude notes
recover_far
equal model far --exclude notes --exclude patients
recover_far --at "$first"
equal model.first far --exclude notes --exclude patients
step 'The site has passed.'
