#!/usr/bin/env bash
# session.sh CMAKE BUILD-DIRECTORY: installs the files of the package glasslog into a folder, and follows
# docs/install.md with them. Functions stand in for apt, sudo and systemd; bare_system.sh has the real ones.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
root=$(mktemp -d)
node=
trap '[ -z "$node" ] || { kill "$node"; wait "$node"; }; rm -rf "$root"' EXIT
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND"; cat "$root"/*.log' ERR
cd "$root"

for component in Server Settings; do
    DESTDIR=$root "$1" --install "$2" --prefix /usr --component $component >/dev/null
done
unit=$root/usr/lib/systemd/system/glasslog.service
settings=$root/etc/glasslog/server.properties
[ "$(stat -c %a "$settings")" = 640 ]
[ -f "$root$(cat "$here/../../cmake/package/conffiles")" ]
[ -f "$root$(sed -n 's/^Documentation=file://p' "$unit")" ]
grep -q "^u $(sed -n 's/^User=//p' "$unit") " usr/lib/sysusers.d/glasslog.conf
for script in postinst prerm postrm; do sh -n "$here/../../cmake/package/$script"; done
if command -v systemd-analyze >/dev/null; then
    systemd-analyze security --offline=true --threshold=12 "$unit" > exposure.log  # 1.2 of 10
    rm exposure.log
fi

# Moves paths into the folder, and ports to free ones. Nothing may listen beyond the loopback here.
read -r first second < <(python3 -c '
import socket
sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
print(*(each.getsockname()[1] for each in sockets))')
moved() {
    sed -E "s#(/usr/bin|/etc|/var/lib)/glasslog#$root&#g; s#://:9094#://127.0.0.1:9094#
        s/:9092\b/:$first/g; s/:9094\b/:$second/g"
}
read -ra start < <(sed -n 's/^ExecStart=//p' "$unit" | moved)
grep -qx 'listeners=PLAINTEXT://127.0.0.1:9092' "$settings"
text=$(moved < "$settings")
echo "$text" > "$settings"

# 192.0.2.1 is reserved for documentation: a node that wrongly accepts it cannot listen there.
status=0
"${start[@]}" --set listeners=PLAINTEXT://192.0.2.1:9092 2> refusal.log || status=$?
[ $status = "$(sed -n 's/^RestartPreventExitStatus=//p' "$unit")" ]
grep -q glasslog.anonymous.listeners refusal.log

sudo() { "$@"; }
apt() { :; }
hostname() { echo localhost; }
install() { command install "${@/#glasslog/$(id -gn)}"; }
systemctl() {
    [ -z "$node" ] || { kill "$node"; wait "$node"; }
    "${start[@]}" 2>> node.log &
    node=$!
}
glasslog() {
    [[ " $* " = *" -b "* ]] || set -- "$@" -b "127.0.0.1:$first"
    usr/bin/glasslog "$@"
}
served() { openssl s_client -connect "127.0.0.1:$second" </dev/null 2>/dev/null | openssl x509 -noout -serial; }

"$here/steps.sh" | moved > steps.sh
# shellcheck source=/dev/null
source steps.sh > steps.log
grep -qx 'the first order' steps.log

# The user may do only what the page has allowed.
glasslog consume orders --exit-at-end -b "localhost:$second" --command-config shop.properties 2> read.log && false
grep -qi authoriz read.log

before=$(served)
eval "$(sed -n '/-days 365 /,/-out/p' steps.sh)" 2>/dev/null
eval "$(sed -n '/config set/,$p' steps.sh)"
for _ in $(seq 50); do [ "$(served)" = "$before" ] || break; done  # the node reads it after the response
after=$(served)
[ "$after" != "$before" ]
echo ok
