#!/bin/sh
# Makes the stores of this folder with openssl and Java's keytool. The keys protect nothing. The
# password is "senha-é" for server.jks and trust.jks, whose format hashes it as UTF-16, and
# "secret" for the others.
set -eu
export LC_ALL=C.UTF-8
request() { openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@"; }
authority() {
    request -x509 -keyout "$1.key" -out "$1.pem" -subj "/CN=$1" -days 36500 \
        -addext keyUsage=critical,keyCertSign
}
# NAME SUBJECT AUTHORITY DAYS
issue() {
    request -keyout "$1.key" -subj "$2" -addext subjectAltName=DNS:localhost,IP:127.0.0.1 |
        openssl x509 -req -CA "$3.pem" -CAkey "$3.key" -days "$4" -copy_extensions copy -out "$1.crt"
    cat "$1.key" "$1.crt" > "$1.pem"
}
authority ca
authority other-ca
issue server /CN=localhost ca 36500
issue alice /O=example/CN=alice ca 36500
issue expired /CN=expired ca -1
issue stranger /CN=stranger other-ca 36500
{ openssl pkcs8 -topk8 -in server.key -passout pass:secret; cat server.crt ca.pem; } > server.pem
openssl pkcs12 -export -inkey server.key -in server.crt -certfile ca.pem -name server -passout pass:secret -out server.p12
keytool -importkeystore -srckeystore server.p12 -srcstorepass secret -srcalias server \
    -destkeystore server.jks -deststoretype JKS -deststorepass senha-é -destkeypass senha-é
keytool -importkeystore -srckeystore server.p12 -srcstorepass secret -srcalias server \
    -destkeystore own-key-password.jks -deststoretype JKS -deststorepass secret -destkeypass another
keytool -importkeystore -srckeystore server.p12 -srcstorepass secret \
    -destkeystore server.jceks -deststoretype JCEKS -deststorepass secret
keytool -J-Dkeystore.pkcs12.legacy -importkeystore -srckeystore server.p12 -srcstorepass secret \
    -destkeystore java-8.p12 -deststoretype PKCS12 -deststorepass secret
keytool -importcert -noprompt -file ca.pem -keystore trust.jks -storetype JKS -storepass senha-é
keytool -importcert -noprompt -file ca.pem -keystore trust.p12 -storetype PKCS12 -storepass secret
rm ./*.key ./*.crt other-ca.pem
