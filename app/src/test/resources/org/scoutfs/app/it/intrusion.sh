#!/usr/bin/env bash
# The drill of docs/intrusion.md, for IntrusionDrillIT. It runs in an empty directory and a private mount namespace.
# Arguments: the source tree, a free port, and the words of the scoutfs command. The AWS variables have the keys of the owner of a MinIO server.
set -Eeuo pipefail
source=$1 port=$2 launcher=("${@:3}") top=$PWD
trap 'echo "line $LINENO has failed"; tail -n 20 said' ERR
trap 'kill $(jobs -p) 2> /dev/null || :; if mountpoint -q mnt; then "${launcher[@]}" umount mnt; fi' EXIT
export MC_CONFIG_DIR=$top/mc MC_HOST_owner=http://$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY@${AWS_ENDPOINT_URL#*//} SCOUTFS_KEYS=$top/keys
export MC_HOST_host=http://host:host-secret@${AWS_ENDPOINT_URL#*//}
place=s3://tape/volume1

as_owner() { "${launcher[@]}" "$@" 2>&1 | tee -a output > said; }
scoutfs() { AWS_ACCESS_KEY_ID=host AWS_SECRET_ACCESS_KEY=host-secret as_owner "$@"; }
archive() { scoutfs archive "$@" -p mnt; }
says() { grep -q -- "$1" said; }
fails() { ! "$@"; }
mount_volume() { scoutfs mount -o metadev_path=meta,quorum_slot_nr=0 --log daemon.log data mnt; }
from_manual() { sed -n "/$1/,/]}'/p" "$source/docs/archive-s3.md" | tr -d '\n' | cut -d "'" -f 2; }
versions() { mc ls -r --versions owner/tape | grep -c ' PUT '; }
equals_model() { rsync -naHAXci --delete model/ "$1/" > said && [[ ! -s said ]]; }

# A system log of its own, in a /dev of its own.
mkdir dev mnt keys vault
mount -t tmpfs none dev
mount -t tmpfs none vault
cp -a /dev/{null,zero,random,urandom,fuse,fd,stdin,stdout,stderr} dev
mount --bind dev /dev
python3 -uc 'import socket
log = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
log.bind("/dev/log")
while True: print(log.recv(9999).decode())' > syslog &
login=nobody
id -u nobody 2> /dev/null > uid && printf %s "$(< uid)" > /proc/self/loginuid || login='[^ ]*'

mc mb --with-lock owner/tape
from_manual '^echo .{"Version"' > hosts.json
mc admin user add owner host host-secret
mc admin policy create owner hosts hosts.json
mc admin policy attach owner hosts --user host
from_manual '^aws s3api put-bucket-lifecycle' | mc ilm rule import owner/tape

mkdir -p model/sub
seq 3000000 > model/large
for number in {1..40}; do seq "$number" 3000 > "model/sub/confidential-$number"; done
truncate -s 30M model/sparse
echo end >> model/sparse
echo odd > model/$'new\nline \xe4'
ln model/large model/sub/link
ln -s ../large model/sub/symlink
setfacl -m u:1234:r model/large
setfattr -n user.note -v confidential model/sub

truncate -s 64G meta data
scoutfs mkfs -Q "0,127.0.0.1,$port" meta data
mount_volume
age-keygen -o keys/far.key
cp keys/far.key vault
archive store add far $place --key keys/far.key
says 'keys cannot delete versions'
archive settings --min-copies 1
cp -a model mnt/tree
archive run --once
fails archive release --store far mnt/tree/large
says "set NAME --key-copy"
archive store add near "$top/near" --insecure-unencrypted
fails archive store retire near --to far
scoutfs status --long mnt || :
says 'near  *active'
archive store lose near --force
fails archive store set far --key-copy keys/far.key
fails archive store set far --key-copy "$(grep ^AGE keys/far.key)"
fails archive store set far --key-copy vault/far.key
says 'in memory'
fails archive store add memory "$top/vault/store" --insecure-unencrypted
says 'in memory'
touch vault/.scoutfs-demo
archive store set far --key-copy vault/far.key
archive release --store far mnt/tree/large

# Keys with more rights show in the next verification.
as_owner archive verify -p mnt --all
says 'less protected than before'
scoutfs status || :
says 'protects its versions less'
archive verify --all
scoutfs status --long mnt || :
says 'cannot delete versions'
scoutfs support --output support.tar.gz
before=$(date +%s)
while (($(date +%s) == before)); do sleep 0.1; done

echo 'The intruder has the keys of the hosts.'
for file in mnt/tree/large mnt/tree/sub/conf*; do echo ransom > "$file"; done
archive run --once
archive settings --keep-past 0 --force
archive prune --min-age 0 --now
mc find host/tape/volume1/catalog/segments --exec 'mc cp -q hosts.json {}' > said
mc cp -q hosts.json host/tape/volume1/store
history=$(mc find host/tape/volume1/catalog/histories | tail -n 1)
mc cp -q hosts.json "${history%/*}/009999999999-7fffffff-0000000000000001-0000000000000001"
kept=$(versions)
mc ls -r --versions --json owner/tape/volume1/store | grep -o '"versionId":"[^"]*' | cut -d '"' -f 4 > ids
while read -r id; do fails mc rm --version-id "$id" host/tape/volume1/store; done < ids
fails mc rm --force --purge host/tape/volume1/objects
fails mc version suspend host/tape
fails mc ilm rule import host/tape <<< '{"Rules":[{"Status":"Enabled","NoncurrentVersionExpiration":{"NoncurrentDays":1}}]}'
mc rm -r --force host/tape/volume1/ > said
(($(versions) == kept))
scoutfs umount mnt
rm meta data keys/far.key
truncate -s 64G meta data

echo 'A fresh host has the key from the vault.'
fails scoutfs archive restore --store $place meta data
says 'archive store rewind'
as_owner archive store rewind $place --to "@$before" --dry-run
says 'would copy back store'
[[ -z $(mc ls -r owner/tape) ]]
as_owner archive store rewind $place --to "@$before"
as_owner archive store rewind $place --to "@$before"
says ' 0 objects undeleted, 0 copied back, 0 hidden'
(($(versions) > kept))

mc mirror -q owner/tape/volume1 copy > said
fails grep -rqa -e confidential -e 2999999 copy
python3 copy/recover.py copy extract recovered --key vault/far.key > said 2>&1
equals_model recovered/tree

fails scoutfs archive restore --store $place meta data
says 'needs the key age1'
fails says damage
cp vault/far.key keys
scoutfs archive restore --store $place --key keys/far.key --stage meta data
mount_volume
equals_model mnt/tree
archive run --once
archive verify --all
archive release --store far mnt/tree/large

cp syslog said
for command in 'settings --keep-past 0' prune 'store add' restore; do
    says "scoutfs.*login_user=$login uid=0 .*command=scoutfs archive $command"
done
fails says 'scoutfs status\|dry-run'
tar -xOf support.tar.gz > support
fails grep -qiF "$(grep ^AGE vault/far.key)" syslog output daemon.log support

echo 'Unsafe buckets are refused unless they are asked for.'
mc mb owner/open
# This address reaches the same server, and is not taken for loopback.
plain=${AWS_ENDPOINT_URL/127.0.0.1/0.0.0.0}
AWS_ENDPOINT_URL=$plain fails as_owner archive store add -p mnt --insecure-unencrypted open s3://open/v
says insecure-http
mc anonymous set download owner/open
fails as_owner archive store add -p mnt --insecure-unencrypted open s3://open/v
says 'answers requests without keys'
[[ -z $(mc ls -r owner/open) ]]
mc anonymous set none owner/open
as_owner archive store add -p mnt --insecure-unencrypted open s3://open/v --endpoint "$plain" --insecure-http
mc anonymous set download owner/open
as_owner archive store add -p mnt --insecure-unencrypted open "s3://open/v?endpoint=$plain"
says 'anybody can read all files'
as_owner archive store add -p mnt --insecure-unencrypted open "s3://open/v?endpoint=$plain" --insecure-public
fails says 'anybody can read'
echo 'The drill has passed.'
