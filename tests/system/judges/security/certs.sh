#!/usr/bin/env bash
# certs.sh DIR [--java] makes two authorities, and certificates for the server, alice, bob and a
# stranger of the other authority. NAME.pem has the key, the certificate and the authority. With
# --java, keytool also makes stores; the password of all is changeit.
set -eu
mkdir -p "$1"
cd "$1"

# authority FILE NAME
authority() {
    openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj "/O=Glasslog/CN=$2" \
        -addext keyUsage=critical,keyCertSign -keyout "$1.key" -out "$1.pem"
}

# leaf FILE SUBJECT AUTHORITY [HOST NAMES]
leaf() {
    openssl req -newkey rsa:2048 -nodes -subj "$2" -keyout "$1.key" -out "$1.csr"
    openssl x509 -req -in "$1.csr" -CA "$3.pem" -CAkey "$3.key" -CAcreateserial -days 3650 \
        -out "$1.crt" ${4:+-extfile <(echo "subjectAltName=$4")}
    cat "$1.key" "$1.crt" "$3.pem" > "$1.pem"
}

authority ca "Test CA"
authority other-ca "Other CA"
leaf server /O=Glasslog/CN=broker ca DNS:localhost,IP:127.0.0.1,IP:::1
leaf alice /O=Glasslog/OU=Log/CN=alice ca
leaf bob /O=Glasslog/OU=Log/CN=bob ca
leaf stranger /O=Glasslog/OU=Log/CN=alice other-ca
[ "${2:-}" = --java ] || exit 0

openssl pkcs12 -export -in server.crt -inkey server.key -certfile ca.pem -name server \
    -passout pass:changeit -out server.p12
keytool -importkeystore -srckeystore server.p12 -srcstoretype PKCS12 -srcstorepass changeit \
    -destkeystore server.jks -deststoretype JKS -deststorepass changeit -noprompt
keytool -importcert -alias ca -file ca.pem -keystore truststore.p12 -storetype PKCS12 \
    -storepass changeit -noprompt
