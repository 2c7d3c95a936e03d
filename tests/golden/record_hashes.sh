#!/usr/bin/env bash
# Usage: tests/golden/record_hashes.sh PATH/TO/glasslog
# Records the trace hash of every scenario with seed 1, which scenarios_test compares. Run it after a change that is meant
# to change what happens in a simulation.
set -euo pipefail
program=$(realpath "${1:?name the glasslog program}")
cd "$(dirname "$(readlink -f "$0")")/../../scenarios"
# One exhibit ends at a CHECK, and has no hash.
hashes=$(find . -name '*.scenario' ! -name zk-unappliable-write.scenario -printf '%P\n' | LC_ALL=C sort | while read -r file; do
    report=$("$program" sim run "$file" --seed 1 --json) || [ $? -eq 1 ] || exit  # A twin violates a property.
    echo "$file $(grep -oP '"hash":"\K[0-9a-f]+' <<<"$report")"
done)
echo "$hashes" >../tests/golden/scenario_hashes.txt
