# shellcheck shell=sh
# Builds a source checkout for the launcher, ./banyan, which sources this file. Sets $lib, the directory of the jars, and $classes, their
# class archive. Uses the launcher's functions, and its variables $root, $peers, $jdk, $version and $JAVA_HOME.
#
# Each build is moved atomically to its own directory, target/banyan/run/FINGERPRINT. A process holds a shared lock (flock) on the build that
# it runs from, and old builds that are not locked are removed. target/banyan/lib links to the build of the current sources.

state=$root/target/banyan
runs=$state/run

# Prints a hash of the names and contents of the sources. Modification times are ignored, so a build of the same sources is reused.
# Every command runs this function, so the files are read with cksum, which is the fastest tool.
fingerprint() {
    digest=$(command -v sha256sum || command -v shasum || command -v cksum)
    # shellcheck disable=SC2046
    (cd "$root" && find pom.xml ./*/pom.xml ./overlay/*/pom.xml .mvn ./*/src/main ./overlay/*/src/main $([ -z "$peers" ] || echo ./*/src/peers) -type f -exec cksum {} + |
        LC_ALL=C sort | "$digest") | cut -c 1-16 | tr ' ' - | sed "s/\$/$peers/"
}

require_maven() {
    install="install Maven 3.10 or newer (https://maven.apache.org/install.html)"
    maven=$(command -v mvn) || maven=${MAVEN_HOME:+$MAVEN_HOME/bin/mvn}
    [ -x "$maven" ] || fail "no Maven found, and Banyan has to be built: no mvn is on the PATH and MAVEN_HOME has none; $install"
    found=$("$maven" -v 2>/dev/null | sed -n 's/.*Apache Maven \([0-9][0-9.]*\).*/\1/p')
    case $found in
        '') fail "$maven does not run: '$maven -v' prints no version; $install" ;;
        [12].* | 3.[0-9] | 3.[0-9].*) fail "Maven $found ($maven) is too old; $install" ;;
    esac
}

# Runs Maven with a private output directory, then moves the jars atomically to the run directory, unless the sources have changed meanwhile.
build() { # fingerprint
    rm -rf "$state"/work.* # left by killed builds; no other build is running, because this process holds the lock
    work=$state/work.$$
    trap 'kill "$!" 2>/dev/null || :; rm -rf "$work"' EXIT
    (cd "$root" && exec "$maven" -B -ntp ${peers:+-Ppeers} "-Dbanyan.quick=$work" package) >"$state/build.log" 2>&1 </dev/null 9>&- &
    if ! wait "$!"; then
        # Print Maven's errors without its usage advice or, if there are none, the end of the log.
        { sed -n '/-> \[Help 1\]/q; /^\[ERROR\]/p' "$state/build.log" | grep . || cat "$state/build.log"; } | tail -n 20 >&2
        fail "the build failed; all of Maven's output is in $state/build.log"
    fi
    if [ "$1" = "$(fingerprint)" ]; then
        mkdir "$work/run"
        mv "$work/lib" "$work/run/lib"
        mv "$work/run" "$runs/$1"
        archive_classes "$runs/$1/lib" "$work/classes" "$runs/$1/classes-$version" >>"$state/build.log" 2>&1 ||
            echo "the class archive was not created, so commands start more slowly" >>"$state/build.log"
    fi
    rm -rf "$work"
    trap - EXIT
}

# Builds the current sources, unless a concurrent launcher has just done so.
bring_up_to_date() {
    [ -x "$JAVA_HOME/bin/javac" ] || fail "Java $version in $JAVA_HOME has no compiler, and Banyan has to be built; $jdk"
    export JAVA_HOME
    require_maven
    what="first use"
    [ ! -d "$runs" ] || what="sources changed"
    [ -z "$peers" ] || what="with JGroups and others, to compare it"
    refusal=$(mkdir -p "$runs" 2>&1 && { : >>"$state/lock"; } 2>&1) || fail "cannot build in $state: $refusal"
    exit_on_signals
    exec 9<"$state/lock"
    flock -n 9 || { echo "waiting for another build of Banyan ..." >&2 && flock 9; }
    for try in 1 2 3; do
        print=$(fingerprint)
        [ ! -d "$runs/$print" ] || break
        [ "$try" -gt 1 ] || echo "building Banyan ($what), which takes a minute or two ..." >&2
        build "$print"
    done
    [ -d "$runs/$print" ] || fail "the sources changed during each of 3 builds; retry when they are no longer being modified"
    # Remove unused builds of the same kind, that is, with or without the libraries of other systems ($peers). A build in use is locked.
    for old in "$runs"/*; do
        case $old in "$runs/$print") continue ;; *-peers) kind=-peers ;; *) kind= ;; esac
        [ "$kind" != "$peers" ] || flock -n "$old/lib" rm -rf "$old" || :
    done
    exec 9<&-
    trap - HUP INT TERM
}

print=$(fingerprint)
# Java inherits the shared lock. Check again after locking, because another launcher may have removed the build in between.
until [ -d "$runs/$print/lib" ] && exec 8<"$runs/$print/lib" && flock -s 8 && [ -d "$runs/$print/lib" ]; do
    bring_up_to_date
done
lib=$runs/$print/lib
classes=$runs/$print/classes-$version
[ -n "$peers" ] || [ "$state/lib" -ef "$lib" ] || ln -sfn "run/$print/lib" "$state/lib" 2>/dev/null || :
