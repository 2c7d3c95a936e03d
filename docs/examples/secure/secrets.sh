#!/bin/sh
# secrets.sh SECRETS: creates this folder, with a CA, and an inner folder for each node and user.
# Only its owner can enter it. The inner folders are readable, because each is mounted into a
# container that has another user.
set -eu
here=$(dirname "$(readlink -f "$0")")
mkdir -m 700 "$1"
cd "$1"
umask 022
said=$(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 \
    -addext keyUsage=critical,keyCertSign \
    -subj "/CN=Glasslog example CA" -keyout ca.key -out ca.pem 2>&1) || { echo "$said" >&2; exit 1; }

for name in kafka1 kafka2 kafka3 admin; do
    mkdir $name
    cp ca.pem $name
    "$here/certificate.sh" . $name
    cat > $name/client.properties <<END
security.protocol=SSL
ssl.keystore.type=PEM
ssl.keystore.location=secrets/key.pem
ssl.truststore.type=PEM
ssl.truststore.location=secrets/ca.pem
END
done

# settings PASSWORD CA-FILE
settings() {
    cat <<END
security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="$user" password="$1";
ssl.truststore.type=PEM
ssl.truststore.location=$2
END
}

users=$(grep -o '^[a-z][^ ]*' "$here/rights.txt" | sort -u)
for user in $users; do
    mkdir "$user"
    cp ca.pem "$user"
    password=$(openssl rand -hex 16)
    echo "$password" > "admin/$user.password"
    settings "$password" "$PWD/ca.pem" > "$user/client.properties"
    settings "$password" /secrets/ca.pem > "$user/container.properties"
done

# Apicurio takes its settings from the environment.
awk -F= '{name = toupper($1); gsub(/\./, "_", name); sub(/^[^=]*/, ""); print "APICURIO_KAFKA_COMMON_" name $0}' \
    registry/container.properties > registry/environment
