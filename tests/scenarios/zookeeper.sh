#!/usr/bin/env bash
# The campaigns of docs/zookeeper-simulator.md. Each prints a table, and exits with 1 if it fails.
#   zookeeper.sh seeds [N]      runs N seeds (default 2000) of the ensemble, and of Kafka with each coordination
#   zookeeper.sh mistakes [N]   for each mistake with an exhibit: the first of N seeds (default 500) that finds it
set -uo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
program=${GLASSLOG_BIN_DIR:-build/release/bin}/glasslog
swarms=scenarios/regressions/zookeeper

# first_finding FILE COUNT: prints the seed and the promise. A failed assertion ends the process.
first_finding() {
    for seed in $(seq "$2"); do
        output=$("$program" sim run "$1" --seed "$seed" 2>&1)
        case $? in
            0 | 4) continue ;;
            1) echo "$seed | $(sed -nE '2 { s/^ *violated: (\S+-sound violated at \S+ )?//; s/(:| violated).*//; p }' <<<"$output")" ;;
            2) echo "$output" >&2 && break ;;
            *) echo "$seed | an assertion" ;;
        esac
        return 0
    done
    echo "not found |"
    return 1
}

mistakes() {
    local code=0
    file=$(mktemp --suffix .scenario)
    trap 'rm "$file"' EXIT
    printf '| mistake | first seed | found by |\n|---|---|---|\n'
    for exhibit in scenarios/exhibits/full/zookeeper/*.scenario; do
        name=$(basename "$exhibit" .scenario)
        swarm=ensemble
        grep -q 'coordination zookeeper' "$exhibit" && swarm=zookeeper-mode
        { cat "$swarms/$swarm-swarm.scenario" && echo "mistake $name"; } >"$file"
        finding=$(first_finding "$file" "$1") || code=1
        printf '| `%s` | %s |\n' "$name" "$finding"
    done
    return $code
}

case ${1:-} in
    seeds) exec tests/scenarios/swarms.sh "${2:-2000}" ensemble zookeeper-mode replication ;;
    mistakes) mistakes "${2:-500}" ;;
    *) sed -n '2,4s/^# //p' "$0" >&2 && exit 2 ;;
esac
