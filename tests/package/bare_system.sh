#!/usr/bin/env bash
# bare_system.sh PACKAGE [ROOT]: boots a new Debian 12 with systemd in a container, follows docs/install.md there
# word for word, and then upgrades, removes and purges the package. ROOT is kept for further runs.
# It needs root, debootstrap and systemd-container. The container has no network, so the dependencies of the package
# are downloaded before it boots.
set -euo pipefail
package=$(readlink -f "$1")
place=$(mktemp -d)
root=$place/root
base=${2:-$place/base}
trap '[ -z "${container:-}" ] || { kill "$container"; wait "$container"; }; rm -rf --one-file-system "$place"' EXIT

check() {  # check WHAT COMMAND: runs the command in the container
    inside "$2" || { echo "FAILED: $1"; inside 'journalctl -u glasslog -n 30 --no-pager'; exit 1; }
    echo "ok: $1"
}
inside() { nsenter -t "$init" -a env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive bash -ec "$1"; }

[ -d "$base" ] || debootstrap --variant=minbase --include=systemd,systemd-sysv,sudo,dbus bookworm "$base" >/dev/null
cp -a "$base" "$root"
echo bare > "$root/etc/hostname"
printf '127.0.0.1 localhost\n127.0.1.1 bare\n' > "$root/etc/hosts"
chroot "$root" useradd --create-home ana
echo 'ana ALL=(ALL) NOPASSWD: ALL' > "$root/etc/sudoers.d/ana"
cp "$package" "$root/home/ana"
"$(dirname "$0")/steps.sh" > "$root/home/ana/steps.sh"

SECONDS=0
chroot "$root" sh -c 'apt-get update && apt-get install -y --download-only /home/ana/*.deb' >/dev/null
echo "the downloads took $SECONDS s"

dpkg-deb -R "$package" "$place/next"
sed -i '/^Version:/s/$/+next/' "$place/next/DEBIAN/control"
dpkg-deb -Znone -b "$place/next" "$root/next.deb" >/dev/null

SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 systemd-nspawn --quiet --boot --directory "$root" --private-network \
    --register=no --keep-unit --console=passive >"$place/console" 2>&1 &
container=$!
for _ in $(seq 300); do
    init=$(pgrep -P $container -x systemd) && inside 'systemctl is-active -q multi-user.target' 2>/dev/null && break
    sleep 0.2
done

SECONDS=0
check "the steps of docs/install.md" "runuser -l ana -c 'bash -e steps.sh' >/steps.log 2>&1 || { tail /steps.log; false; }"
echo "they took $SECONDS s"
check "the record has arrived" 'grep -qx "the first order" /steps.log'
check "no Qt was installed" '! dpkg -l | grep -q libqt'
check "the node runs as its user, without capabilities, with a filter for system calls" '
    status=/proc/$(systemctl show -P MainPID glasslog)/status
    [ "$(stat -c %U "$status")" = glasslog ]; grep -q "^CapBnd:.0*$" "$status"; grep -q "^Seccomp:.2" "$status"'
inside 'systemd-analyze security glasslog | tail -n 1'

intact='[ "$(stat -c "%U:%G %a" /etc/glasslog/server.properties)" = "root:glasslog 640" ]
    glasslog consume orders --from-beginning --exit-at-end --command-config /etc/glasslog/admin.properties |
        grep -qx "the first order"'
check "an upgrade restarts the node, and keeps settings and records" "
    before=\$(systemctl show -P MainPID glasslog)
    dpkg -i /next.deb >/dev/null
    [ \$(systemctl show -P MainPID glasslog) != \$before ]; $intact"
check "a removal stops the node" 'dpkg -r glasslog >/dev/null; ! systemctl is-active -q glasslog'
check "a new installation finds settings and records" "dpkg -i /next.deb >/dev/null; systemctl start glasslog; $intact"
check "with an open listener, the service fails, and is not restarted" '
    printf "listeners=PLAINTEXT://:9092\nlog.dirs=/var/lib/glasslog/data\n" > /etc/glasslog/server.properties
    systemctl restart glasslog
    for _ in $(seq 40); do systemctl is-failed -q glasslog && break; sleep 0.1; done
    systemctl is-failed -q glasslog; journalctl -u glasslog | grep -q glasslog.anonymous.listeners'
check "with the explicit word, it runs" '
    echo glasslog.anonymous.listeners=PLAINTEXT >> /etc/glasslog/server.properties
    systemctl restart glasslog; glasslog topic list -b bare:9092 | grep -q orders'
check "a purge deletes the settings, keeps the records, and says so" '
    said=$(dpkg -P glasslog 2>&1); [[ $said = *"were kept"* ]]
    [ ! -e /etc/glasslog/server.properties ]; [ -d /var/lib/glasslog/data/orders-0 ]
    [ -z "$(find /etc/systemd -name "glasslog*")" ]; ! dpkg-statoverride --list "*glasslog*"'
