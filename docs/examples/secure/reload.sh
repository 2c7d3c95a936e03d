#!/bin/sh
# reload.sh ID SERVER LISTENER…: these listeners of node ID read their key again. Connections stay open.
# SERVER is at the listener NODES, and ./secrets is the folder of the administrator.
set -eu
node=$1 server=$2
shift 2
for listener; do
    shift
    set -- "$@" "listener.name.$listener.ssl.keystore.location=secrets/key.pem"
done
glasslog config set --broker "$node" "$@" -b "$server" --command-config secrets/client.properties --request-timeout 60000
