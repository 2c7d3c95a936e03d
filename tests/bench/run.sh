#!/usr/bin/env bash
# Runs the benchmarks, also with Apache Kafka when KAFKA_PEER=DIR names one. Then counts allocations
# and copies. Arguments go to bench.py.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
dir="${GLASSLOG_BENCH_DIR:-$here/../../build/bench}"
mkdir -p "$dir"

if [ "$here/load.cpp" -nt "$dir/load" ]; then
    g++ -std=c++20 -O2 -Wall -Wextra -o "$dir/load" "$here/load.cpp" -lrdkafka -pthread
fi
if [ "$here/floor.cpp" -nt "$dir/floor" ]; then
    g++ -std=c++20 -O2 -Wall -Wextra -o "$dir/floor" "$here/floor.cpp" -lisal -llz4 -lz -lzstd -lssl -pthread
fi
"$here/../system/setup.sh" --python
"${GLASSLOG_SYSTEM_DIR:-$here/../../build/system}/venv/bin/python" "$here/bench.py" "$@"
for word in "$@"; do case $word in -h | --help | --only*) exit 0 ;; esac; done

# costs PROGRAM: the rows that a test of costs prints, if it passes.
costs() {
    local output
    output=$("$bin/$1" '--gtest_filter=*CostTest*') || { printf '%s\n' "$output" | tail -n 30 >&2; return 1; }
    grep '^|' <<<"$output"
}

bin="$here/../../build/release/bin"
printf '\n| counted, on one thread | each |\n|---|---|\n'
for program in produce_cost_test replication_test os_cost_test; do costs "$program"; done
