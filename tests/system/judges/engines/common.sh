# shellcheck shell=bash disable=SC2034  # The scripts that include this file use its variables.
# What the scripts of the jobs share. Each ends with a line of JSON, and with the status 0 if all
# totals are right, 1 if not, and 2 if it could not start. They read these variables:
#
#   BOOTSTRAP  HOST:PORT of the brokers
#   WORK       the folder for jars, classes, state and logs
#   PORT       the HTTP port of Connect or the registry
#   CLIENT     more client settings, one in each line
#   HEAP, LOG  the heap and the log level of each JVM
set -u
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
work=${WORK:-${TMPDIR:-/tmp}/engines}
mkdir -p "$work"
: "${BOOTSTRAP:?set BOOTSTRAP=HOST:PORT}"
export CLIENT="${CLIENT:-}"
log_level="-Dorg.slf4j.simpleLogger.defaultLogLevel=${LOG:-warn}"
small_jvm=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1)

# fetch PROFILE [GOAL] downloads a profile of pom.xml, once.
fetch() {
    [ -e "$work/$1/.done" ] && return
    mkdir -p "$work/$1"
    mvn -q -B -f "$here/pom.xml" -P"$1" -Dout="$work/$1" "${2:-dependency:copy-dependencies}" ||
        exit 2
    touch "$work/$1/.done"
}

# compile PROFILE CLASS
compile() {
    [ "$work/$1/classes/$2.class" -nt "$here/$2.java" ] ||
        javac -nowarn -d "$work/$1/classes" -cp "$work/$1/lib/*" "$here/$2.java" || exit 2
}

# until_ok SECONDS COMMAND... repeats the command until it succeeds.
until_ok() {
    local seconds=$1
    shift
    for _ in $(seq $((seconds * 2))); do
        "$@" > /dev/null 2>&1 && return
        sleep .5
    done
    echo "gave up after $seconds s: $*" >&2
    return 1
}
