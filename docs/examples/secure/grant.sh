#!/bin/sh
# grant.sh SERVERS < rights.txt: creates the users and their ACLs. It can be repeated, and revokes nothing.
# SERVERS are at the listener NODES, and ./secrets is the folder of the administrator.
set -euf
servers=$1

as_admin() { glasslog "$@" -b "$servers" --command-config secrets/client.properties --request-timeout 60000; }

previous=
grep '^[a-z]' | while read -r user resource name operations; do
    if [ "$user" != "$previous" ]; then
        as_admin user add "$user" --mechanism SCRAM-SHA-512 --password-file "secrets/$user.password"
    fi
    previous=$user
    case $name in
        ?*\*) set -- "--$resource" "${name%\*}" --prefixed ;;
        *) set -- "--$resource" "$name" ;;
    esac
    for operation in $operations; do set -- "$@" --operation "$operation"; done
    as_admin acl add --user "$user" "$@"
done
