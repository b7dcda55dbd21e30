# shellcheck shell=bash
# Functions of .ci/run and .ci/release. They run in the root of the checkout.

# The default collector takes CPU time that the compiler and the tests need.
export MAVEN_OPTS=${MAVEN_OPTS:--XX:+UseParallelGC}

cache=${XDG_CACHE_HOME:-$HOME/.cache}/banyan
kubernetes=$cache/kubernetes
PATH=$PATH:/usr/sbin:/sbin:$kubernetes/bin
export NODE_PATH=$cache/npm/node_modules

faults_without_corruption=kill,pause,starve,power-loss,restart-all,partition,one-way,packet-loss,slow-link,disk-full,clock-jump

step() {
    echo "== $*"
    "$@"
}

# Installs the Debian packages of the programs that are missing. Each argument is PROGRAM, PROGRAM:PACKAGE or /PATH:PACKAGE.
install_programs() {
    local program missing=()
    for program; do
        command -v "${program%:*}" >/dev/null || [[ $program == /* && -e ${program%:*} ]] || missing+=("${program#*:}")
    done
    ((${#missing[@]})) || return 0
    if ((EUID)) || ! command -v apt-get >/dev/null; then
        echo "ci: missing ${missing[*]}; install them, or run this script as root on Debian" >&2
        return 1
    fi
    apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${missing[@]}"
}

# Fails unless a program is recent enough. Takes its name, the minimum version, and a command that prints the version in its first line.
require_version() {
    local name=$1 minimum=$2 found
    shift 2
    found=$("$@" 2>/dev/null | sed -n '1s/.*[ v]\([0-9][0-9.]*\).*/\1/p') || :
    printf '%s\n' "$minimum" "${found:-0}" | sort -C -V && return
    echo "ci: $name $minimum or newer is required, but '$*' reports ${found:-no version}; see CONTRIBUTING.md" >&2
    return 1
}

install_build_tools() {
    require_version JDK 25 javac --version
    require_version Maven 3.10 mvn -B --version
    install_programs git
}

install_test_tools() {
    require_version Node.js 26 node --version
    install_programs docker-registry skopeo ctr:containerd runc tinyproxy:tinyproxy-bin getfattr:attr getfacl:acl getcap:libcap2-bin \
        nginx:nginx-light curl openssl chromium chromedriver:chromium-driver certutil:libnss3-tools ip:iproute2 iptables strace promtool:prometheus aria2c:aria2 debootstrap \
        nft:nftables mkfs.ext4:e2fsprogs xfs_io:xfsprogs faketime rsync python3 pip3:python3-pip \
        /var/lib/dpkg/info/python3-libtorrent.list:python3-libtorrent
    [[ -d $NODE_PATH/eventsource ]] || npm install --prefix "$cache/npm" --ignore-scripts --no-audit --no-fund eventsource@5
    # Debian does not package the API server for the test of the Helm chart.
    if ! command -v kube-apiserver >/dev/null; then
        if ! command -v micromamba >/dev/null; then
            echo "ci: missing kube-apiserver; install it with etcd, kubectl and helm, or install micromamba" >&2
            return 1
        fi
        micromamba create -y -q -p "$kubernetes" -c conda-forge etcd kubernetes-server kubernetes-client kubernetes-helm
    fi
}

# Installs the tools and builds the latest release. Sets $former to the Maven option that names the cache, and $release to the build.
prepare() {
    install_build_tools
    install_test_tools &
    local installation=$!
    former=-Dbanyan.former=$(.ci/former-build)
    release=${former#*=}/$(sed -n 's,.*<baseline.commit>\(.*\)</baseline.commit>.*,\1,p' pom.xml)
    wait "$installation"
}

# Runs "mvn verify" with the given options, and fails if a test failed or was skipped without an entry in .ci/allowed-skips.
# The first argument names the run; the durations of its test classes are written to target/banyan/test-times/NAME.tsv.
run_tests() {
    local name=$1 status=0
    shift
    rm -rf ./*/target/surefire-reports overlay/*/target/surefire-reports
    step mvn -B -ntp --fail-at-end verify "$@" || status=$?
    java overlay/dist/src/test/java/dev/banyan/dist/ci/TestReports.java "$name" "$@" || status=$?
    if ((status)); then
        # The next stage deletes the reports.
        mkdir -p target/banyan
        find . -path '*/target/surefire-reports' -prune | tar -czf "target/banyan/$name-reports.tar.gz" -T -
        echo "The reports of this run are in target/banyan/$name-reports.tar.gz"
    fi
    return "$status"
}
