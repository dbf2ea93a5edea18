# shellcheck shell=bash
# For the scripts that run a driver from the package io.millrace.faults.soak; source it.
HERE="$(cd "$(dirname "$0")" && pwd)"
NAME=$(basename "$0")
JAVA="${JAVA_HOME:+$JAVA_HOME/bin/}java"
DISTRIBUTION="${MILLRACE:-$HERE/../../dist/target/millrace}"
OUT="$HERE/../../target/$NAME-$(date +%Y%m%d-%H%M%S)"

usage() { echo "$NAME: $1; see --help" >&2; exit 2; }
skip() { echo "$NAME: skipped: $1"; exit 3; }
unmount() { "$HERE/sick-node" unmount "$OUT/data"; }

# require PROGRAM...: also checks what every driver needs.
require() {
    [ ! -e "$OUT" ] || usage "$OUT exists"
    [[ "$("$JAVA" -version 2>&1)" =~ \"2[5-9] ]] || skip "JAVA_HOME must be a JDK 25"
    for program in "$@"; do command -v "$program" >/dev/null || skip "$program is not on the PATH"; done
    [ -x "$DISTRIBUTION/bin/millrace" ] || skip "no distribution in $DISTRIBUTION"
}

# prepare CLASS: creates $OUT, and compiles the driver into $OUT/data/classes.
prepare() {
    local sources="$HERE/faults/src/main/java"
    mkdir -p "$OUT/data"
    OUT="$(cd "$OUT" && pwd)"
    echo "$NAME: results are in $OUT"
    "$DISTRIBUTION/bin/millrace" prepare
    "$JAVA"c -d "$OUT/data/classes" -cp "$DISTRIBUTION/lib/*" -sourcepath "$sources" "$sources/io/millrace/faults/soak/$1.java"
}

# drive COMMAND...: runs the driver, which ends with this script.
drive() {
    "$@" 2>"$OUT/clients.log" &
    trap 'kill $!; wait' INT TERM
    wait $! || { echo "$NAME: see the logs in $OUT, and first the end of clients.log"; exit 1; }
}
