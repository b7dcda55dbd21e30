# .ci/build-rpm defines the banyan_* macros, and puts the files of the Debian package in the source directory.

# The jars stay as they are.
%global __os_install_post %{nil}
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8

Name: banyan
Version: %{banyan_version}
Release: 1
Summary: Distributes files and messages from one machine to many
License: Apache-2.0
Packager: %{banyan_maintainer}
%{?banyan_url:URL: %{banyan_url}}
BuildArch: noarch
AutoReqProv: no
Requires: jre-25-headless
Requires: coreutils, findutils, grep, sed
Requires(post): coreutils, /usr/bin/systemd-sysusers
Recommends: attr

%description
Nodes relay data to each other while they receive it, so the source sends
about one copy, regardless of the number of recipients. There is no central
server. When a node fails, the others reconnect and resume.

This package contains the banyan command and a service that runs a node.

%install
cd %{_sourcedir}
cp -a root/. %{buildroot}
cp -a root/usr/share/banyan/defaults/*.conf %{buildroot}/etc/banyan
rm %{buildroot}/usr/share/doc/banyan/changelog.gz
install -D -m 644 LICENSE %{buildroot}/usr/share/licenses/banyan/LICENSE
install -D -m 644 banyan.sysusers %{buildroot}/usr/lib/sysusers.d/banyan.conf

%post
set -e
systemd-sysusers banyan.conf
# 'banyan init' and 'banyan join' give their files to the owner of this directory. The package does not own it, so it survives a removal.
[ -e /var/lib/banyan ] || install -d -o banyan -g banyan /var/lib/banyan
if [ "$1" = 1 ] && [ -e /etc/banyan/node.conf.rpmsave ]; then
    echo "banyan: to use the previous configuration, run 'mv /etc/banyan/node.conf.rpmsave /etc/banyan/node.conf'"
fi

# Until the end of the transaction, the jars of the previous version are on the class path too.
%posttrans
/usr/share/banyan/after-install banyan || :

# This also fires when Banyan is installed, whose class cache is then newer than Java.
%transfiletriggerin -- /usr/lib/jvm /usr/lib64/jvm
if find /usr/lib/jvm /usr/lib64/jvm -type f -cnewer /var/cache/banyan 2>/dev/null | grep -q .; then
    /usr/share/banyan/after-install java || :
fi

# The node keeps running during an upgrade, because its JVM has all jars open.
%preun
if [ "$1" = 0 ]; then
    [ ! -d /run/systemd/system ] || systemctl stop banyan.service || :
    systemctl --quiet --no-reload disable banyan.service 2>/dev/null || :
    rm -f /var/cache/banyan/*
fi

%postun
[ "$1" != 0 ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload || :

%files
%dir /etc/banyan
%config(noreplace) /etc/banyan/*.conf
/usr/bin/banyan
/usr/lib/systemd/system/banyan.service
/usr/lib/sysusers.d/banyan.conf
/usr/share/banyan
/usr/share/bash-completion/completions/banyan
%doc /usr/share/doc/banyan
%license /usr/share/licenses/banyan
%doc /usr/share/man/man1/banyan.1.gz
%dir /var/cache/banyan
