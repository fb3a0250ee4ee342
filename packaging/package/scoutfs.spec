Name: scoutfs
Version: @VERSION@
Release: 1
Summary: Clustered POSIX file system for large archives
License: Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND EPL-1.0 AND MIT
# The runtime's libraries are for this package alone.
AutoReqProv: no
Requires: bash, coreutils, grep, util-linux, glibc >= @GLIBC@
Recommends: logrotate

# Files are packed as they are: the runtime's class archive is for just these.
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none

%description
Several hosts share two block devices and mount them together. Archive agents
find changed files, free their space and bring them back, without a walk
through the tree. It runs in user space through FUSE, and has the Java runtime
that it needs.

%install
cp -a @STAGE@/. %{buildroot}/

%pre
# Jars of an installation from a source tree would be taken for ours.
if [ "$1" = 1 ]; then
    rm -rf /usr/lib/scoutfs/app
fi

%preun
if [ "$1" = 0 ]; then
    /usr/lib/scoutfs/hook removing
fi

%postun
if [ "$1" = 0 ]; then
    rm -rf /usr/lib/scoutfs
fi

# Only then are the files of an older version gone.
%posttrans
/usr/lib/scoutfs/hook installed

%files -f @FILES@
