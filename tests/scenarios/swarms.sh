#!/usr/bin/env bash
# swarms.sh [SEEDS [NAME…]]: runs these swarms of scenarios/regressions (default: all) with this many seeds (default 500), and prints a table.
# Exits with 1 if a seed has a finding; these are printed on standard error.
set -uo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
program=${GLASSLOG_BIN_DIR:-build/release/bin}/glasslog
code=0
printf '| scenario | result |\n|---|---|\n'
for file in scenarios/regressions/{,*/}*-swarm.scenario; do
    [[ $# -lt 2 || " ${*:2} " == *" $(basename "$file" -swarm.scenario) "* ]] || continue
    if ! output=$("$program" sim run "$file" --seeds "1..${1:-500}" --jobs "${JOBS:-$(nproc)}" 2>&1); then
        printf '%s\n' "$output" >&2
        code=1
    fi
    printf '| %s | %s |\n' "$(basename "$file" .scenario)" "${output%%$'\n'*}"
done
exit $code
