#!/usr/bin/env bash
# Rolls a tree back after a runaway script, for RollbackIT. Arguments: a mount point, and the words of the scoutfs command.
set -Eeuo pipefail
mnt=$1 launcher=("${@:2}")
trap 'echo "line $LINENO has failed"; cat said' ERR

archive() { "${launcher[@]}" archive "$@" -p "$mnt" > said 2>&1; }
says() { grep -qF -- "$1" said; }
snapshot() { find "$mnt" -mindepth 1 -printf '%p %i %C@\n' | sort; }

mkdir -p model/{gone,was-directory}
for name in silent quiet tagged acl touched released linked was-file gone/file was-directory/file; do yes $name | head -c 9000 > model/$name || :; done
setfattr -n user.kept -v 1 model/acl
ln model/silent model/second-name
truncate -s 70000 model/gone/sparse
echo end >> model/gone/sparse
: > model/gone/empty
setfattr -n user.kept -v 2 model/gone/file
chown 5:6 model/gone/file
chmod 4750 model/gone/file
echo twin > model/twin
cp -p model/twin model/joined
ln model/twin model/split
cp -a model "$mnt/p"
ln "$mnt/p/linked" "$mnt/outside"
archive store add cold "$PWD/cold"
archive settings --min-copies 1
archive run --once
archive release --store cold "$mnt/p/released"

(
    cd "$mnt/p"
    echo JUNK | dd of=silent conv=notrunc status=none
    touch -r "$OLDPWD/model/silent" silent
    echo JUNK | dd of=quiet conv=notrunc status=none
    touch -r "$OLDPWD/model/quiet" quiet
    setfattr -n user.added -v 1 tagged
    setfacl -m u:666:r acl
    setfattr -x user.kept acl
    setfattr -n user.added -v 1 acl .
    touch touched
    cp -p --remove-destination twin split
    ln -f twin joined
    chown 7 released
    echo more >> linked
    rm -r gone was-file was-directory
    mkdir was-file aside
    echo later | tee db-wal was-file/inner > was-directory
)
# The copies of files whose contents are right must not be needed.
mkdir away
grep -rlaE '^(acl|touched|released)$' cold/objects | xargs mv -t away

before=$(snapshot)
archive rollback "$mnt/p" --to now --move-later "$mnt/p/aside" --dry-run
[[ $(snapshot) == "$before" ]]
says "would restore '$mnt/p/silent': it differs"
says "would restore '$mnt/p/quiet': it differs"
says "would restore '$mnt/p/tagged': only its attributes differ"
says "would restore '$mnt/p/acl': only its attributes differ"
says "would restore '$mnt/p/was-directory/file': it is missing"
says "would move '$mnt/p/db-wal'"

archive rollback "$mnt/p" --to now --move-later "$mnt/p/aside"
says "'$mnt/p/linked': the file that it replaces has other names"
rsync -naAXci --delete --exclude /aside --exclude /released model/ "$mnt/p/" > said
[[ ! -s said && $(stat -c %u "$mnt/p/released") == 0 ]]
(($(stat -c %b "$mnt/p/gone/sparse") == 8))
[[ $mnt/p/twin -ef $mnt/p/split && ! $mnt/p/twin -ef $mnt/p/joined && $mnt/p/silent -ef $mnt/p/second-name ]]
[[ $(cat "$mnt"/p/aside/p/{db-wal,was-file/inner,was-directory} | xargs) == 'later later later' ]]

archive rollback "$mnt/p" --to now
says "kept '$mnt/p/aside': it came later"
says '16 files were there already'
