#!/usr/bin/env bash
# Writes the pictures of the tutorials and guides into docs/images: ./run pictures.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."

readonly bin=build/release/bin

picture() {
    echo "docs/images/$1.png"
    "$bin/glasslog-gui" --lang en --size 1366x768 --screenshot "docs/images/$1.png" "${@:2}"
}

# Twelve seconds of the workshop. The stage has few colours, so one palette without dithering serves all frames.
film() {
    local frames
    frames=$(mktemp -d)
    trap 'rm -r "$frames"; trap - RETURN' RETURN
    echo docs/images/workshop.gif
    "$bin/glasslog-gui" --lang en --size 1366x768 --workshop tests/gui/shop.scenario \
        --press wait=9s,film,wait=4s,switch/b2 --frames 300 --export "$frames/"
    ffmpeg -loglevel error -y -framerate 25 -i "$frames/frame-%05d.png" -loop 0 -filter_complex \
        'scale=1024:-1:flags=area,split[a][b];[a]palettegen=128[p];[b][p]paletteuse=dither=none' "$frames/all.gif"
    gifsicle -O3 "$frames/all.gif" -o docs/images/workshop.gif
    [ "$(stat -c %s docs/images/workshop.gif)" -lt 1500000 ] || { echo "workshop.gif is too large" >&2; return 1; }
}

# Three processes; the leader of a partition is killed while a producer writes.
cluster() {
    local data port=${PORT:-19392} pids=()
    data=$(mktemp -d)
    trap 'kill "${pids[@]}" 2>/dev/null; wait; rm -rf "$data"' RETURN
    "$bin/glasslog" up --nodes 3 --data "$data/cluster" --port "$port" >"$data/log" 2>&1 &
    pids+=($!)
    timeout 60 bash -c "until grep -q 'is running$' '$data/log'; do sleep 0.2; done"
    local address=127.0.0.1:$((port + 1))
    "$bin/glasslog" topic create orders --replica-assignment 1:2:3 -b "$address" >/dev/null
    for i in $(seq 90); do echo "order-$i:{\"item\":\"cheese\",\"count\":$i}"; sleep 0.1; done |
        "$bin/glasslog" produce orders --key-separator : -b "$address" 2>/dev/null &
    pids+=($!)
    "$bin/glasslog" consume orders --group billing --from-beginning -b "$address" >/dev/null 2>&1 &
    pids+=($!)
    (sleep 5 && "$bin/glasslog" up --kill 1 --data "$data/cluster" >/dev/null) &
    picture cluster --attach "$address" --at 7s
    picture browser --attach "$address" --at 1s --press only-browser
}

# Avro records; the oldest one is cut short.
schemas() {
    local port=${PORT:-19392} pids=() url
    trap 'kill "${pids[@]}" 2>/dev/null; wait' RETURN
    "$bin/glasslog" broker --temporary --listen "127.0.0.1:$port" >/dev/null 2>&1 &
    pids+=($!)
    read -r url < <(exec python3 tests/system/harness/fake_registry.py)
    pids+=($!)
    local to=(payments -b "127.0.0.1:$port") id=4710 payer
    timeout 60 bash -c "until '$bin/glasslog' topic create ${to[*]} >/dev/null 2>&1; do sleep 0.2; done"
    printf 'p4710|\0\0\0\0\1\2' | "$bin/glasslog" produce "${to[@]}" -q --key-separator '|'
    for payer in Ana Bruno Carla Davi Elisa; do echo "p$((++id))|{\"id\":$id,\"payer\":\"$payer\"}"; done |
        "$bin/glasslog" produce "${to[@]}" -q --key-separator '|' --schema-registry "$url" \
            --value-schema tests/golden/schemas/payment.avsc
    picture schemas --attach "127.0.0.1:$port" --schema-registry "$url" --at 1s --press only-browser
}

picture start --press wait=11s
picture workshop --workshop tests/gui/shop.scenario --press wait=15.24s
film
picture during-crash --lesson leader-crash --stop 2
picture after-crash --lesson leader-crash --stop 3
picture lesson --lesson acks --stop 3
picture present --lesson acks --stop 2 --layout present
picture portuguese --lesson textbook --stop 4 --lang pt_BR
picture branches tests/gui/stories/leader-crash.scenario --stop 2 --do 'set p1 acks=1' \
    --do 'clog leader(orders-0) | followers(orders-0)' --press end,compare
picture dark tests/gui/stories/acks.scenario --stop 5 --layout debug --theme dark --select log:orders-0
picture space-time tests/gui/stories/twins/acks.scenario --seed 21
picture quorum tests/gui/stories/controller-failover.scenario --stop 4
picture zombie --lesson zombie --stop 4 --layout teach
picture zookeeper --lesson two-controllers --stop 3 --layout teach
picture large tests/gui/large.scenario --at 3.5s --select node:1
cluster
schemas
