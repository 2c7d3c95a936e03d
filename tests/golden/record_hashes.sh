#!/usr/bin/env bash
# Usage: tests/golden/record_hashes.sh PATH/TO/glasslog
# Records the trace hash of every scenario with seed 1, which scenarios_test compares. Run it after a change that is meant
# to change what happens in a simulation.
set -euo pipefail
program=$(realpath "${1:?name the glasslog program}")
cd "$(dirname "$(readlink -f "$0")")/../../scenarios"
# One exhibit ends at a CHECK, and has no hash.
hashes=$(find . -name '*.scenario' ! -name zk-unappliable-write.scenario -printf '%P\n' | LC_ALL=C sort | while read -r file; do
    # A twin violates a property, and exits with 1.
    report=$("$program" sim run "$file" --seed 1 --json) || [ $? -eq 1 ] ||
        { echo "$file is invalid or inconclusive with seed 1; nothing is recorded" >&2; exit 1; }
    echo "$file $(grep -oP '"hash":"\K[0-9a-f]+' <<<"$report")"
done)
echo "$hashes" >../tests/golden/scenario_hashes.txt
