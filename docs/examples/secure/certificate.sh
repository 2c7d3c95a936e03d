#!/bin/sh
# certificate.sh SECRETS NAME: gives a node or the administrator a new key, with a certificate for 90 days.
set -eu
cd "$1"
said=$(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj "/CN=$2" \
    -addext "subjectAltName=DNS:$2,IP:127.0.0.1" -addext basicConstraints=CA:FALSE \
    -CA ca.pem -CAkey ca.key -keyout new.pem -out new.pem 2>&1) || { echo "$said" >&2; exit 1; }
chmod 644 new.pem
mv new.pem "$2/key.pem"  # a node that starts now reads the old file or the new one, never a part
