# shellcheck shell=sh
# The shell that outlives a mount daemon: it starts the next daemon when this one is dead, or aborts the FUSE connections. Guardian.java starts it.
#
# Arguments:
#   $1  the directory where the kernel shows FUSE connections
#   $2  the daemon's process id
#   $3  empty if the kernel sends SIGUSR1 at the daemon's death; else the option of bash that gives read a timeout, to poll for it
#
# Lines on standard input, each answered with "ok" but the last:
#   watch NUMBER:INODE  a connection to abort; the inode of its abort file tells it from a later one with the same number
#   next SCRIPT         starts the next daemon, as a format for printf; none if it is empty
#   wait                a successor has the pipe too, and only the end of both counts
#   resume              not any more
#   done                the mount has ended in order
#
# SIGUSR2 ends the mount without another daemon: that is how fence-local does it.
cd / || :

# Signals for a whole group of processes mean the daemon, which tells us.
trap '' HUP INT QUIT TERM
connections='' next='' poll=$3

# A next daemon that has a guardian of its own kills this one. The exit statuses of others are those of Successor.java.
start_next() {
    echo "scoutfs: daemon $2 is dead, another one is started" >&2
    for _ in 1 2 3; do
        (
            trap - HUP INT QUIT TERM USR1 USR2
            export SCOUTFS_GUARDIAN=$$ SCOUTFS_PREDECESSOR="$2" SCOUTFS_ASKED=''
            # shellcheck disable=SC2059 # the format has the bytes of the command as octal escapes
            eval "$(printf "$next")"
        ) < /dev/null >&2
        case $? in
            0) exit 0 ;;
            75) break ;;
        esac
    done
}

end() {
    trap '' USR1
    [ -z "$next" ] || start_next "$@"
    for c in $connections; do
        file=$1/${c%:*}/abort
        if [ "$(stat -c %i "$file" 2> /dev/null)" = "${c#*:}" ] && echo 1 > "$file"; then
            echo "scoutfs: daemon $2 is dead, its FUSE connection ${c%:*} is aborted" >&2
        fi
    done
    exit 0
}

trap 'end "$@"' USR1
trap 'next=; end "$@"' USR2
echo ok
while :; do
    # shellcheck disable=SC2086,SC2229 # an option, or no word at all
    read -r $poll verb word
    case $? in
        0) ;;
        # the end of the pipe
        1) break ;;
        # a timeout or a signal
        *)
            [ -n "$poll" ] || break
            read -r stat 2> /dev/null < "/proc/$2/stat" || break
            case ${stat##*) } in [ZX]*) break ;; esac
            continue
            ;;
    esac
    case $verb in
        watch) connections="$connections $word" ;;
        next) next=$word ;;
        wait) trap '' USR1; poll='' ;;
        resume) trap 'end "$@"' USR1; poll=$3 ;;
        done) exit 0 ;;
    esac
    echo ok
done
end "$@"
