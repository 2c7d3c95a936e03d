#!/usr/bin/env bash
# Installs what the system tests need into build/system, or GLASSLOG_SYSTEM_DIR. Does nothing when
# the current versions are installed. Exits with 77 and the reason when they cannot be installed
# (no Java, no network), so that the tests are skipped.
#
#   tests/system/setup.sh --python      the Python environment with pytest and pinned clients
#   tests/system/setup.sh               also kcat, and Apache Kafka's Java clients and tools
#   tests/system/setup.sh --with PART
#
# A PART takes minutes or needs another toolchain, so it is installed by the test that needs it:
# java, kcat, kafkajs, confluent-js, franz-go, franz-go-older, sarama, kafka-go, librdkafka-suite,
# kafka-python-suite, kafka-store; for guests/: go-shop, java-shops; and for zookeeper/: zookeeper, zookeeper-classes, kafka39, kazoo,
# kazoo-suite.
set -euo pipefail
part=
if [ "${1:-}" = --with ]; then
    part="$2"
elif [ "${1:-}" = --python ]; then
    part=python
fi
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
dir="${GLASSLOG_SYSTEM_DIR:-$here/../../build/system}"
mkdir -p "$dir"
dir="$(cd "$dir" && pwd)"

say() { printf 'system setup: %s\n' "$*" >&2; }
cannot() { say "$*"; exit 77; }

# Two test runs may start at once: the second waits for the first, and then has nothing to install.
exec 9>"$dir/lock"
flock -w 540 9 || cannot "another setup holds $dir/lock for nine minutes; end it and try again"

stamp_of() { cat "$@" | sha256sum | cut -d' ' -f1; }
is_fresh() { [ -f "$dir/$1.stamp" ] && [ "$(cat "$dir/$1.stamp")" = "$2" ]; }
mark() { printf '%s\n' "$2" >"$dir/$1.stamp"; }

# Requires a command of a Debian package, and installs the package if permitted.
need_command() {
    command -v "$1" >/dev/null 2>&1 && return 0
    if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
        say "installing $2 for the command $1"
        { apt-get install -y -q "$2" || { apt-get update -q && apt-get install -y -q "$2"; }; } \
            >"$dir/apt.log" 2>&1 && return 0
    fi
    cannot "the command $1 is missing and could not be installed; install the package $2"
}

install_python() {
    local want
    want="$(stamp_of "$here/requirements.txt")"
    is_fresh venv "$want" && [ -x "$dir/venv/bin/python" ] && return 0
    local python=python3
    [ -x /usr/bin/python3 ] && python=/usr/bin/python3 # the system's Python: a user's may be removed
    # An environment that works is only updated, because tests may be running in it.
    "$dir/venv/bin/python" -m pip --version >/dev/null 2>&1 ||
        "$python" -m venv --clear "$dir/venv" >"$dir/venv.log" 2>&1 ||
        cannot "$python cannot make a virtual environment; install the package python3-venv"
    "$dir/venv/bin/pip" install -q --disable-pip-version-check -r "$here/requirements.txt" \
        >"$dir/pip.log" 2>&1 ||
        cannot "pip could not install the clients, see $dir/pip.log (is there a network?)"
    mark venv "$want"
}

install_java() {
    local want
    want="$(stamp_of "$here/pom.xml")"
    is_fresh jars "$want" && return 0
    rm -rf "$dir/java/lib"
    mvn -q -B -f "$here/pom.xml" dependency:copy-dependencies \
        "-DoutputDirectory=$dir/java/lib" >"$dir/maven.log" 2>&1 ||
        cannot "maven could not fetch Kafka's clients, see $dir/maven.log (is there a network?)"
    mark jars "$want"
}

compile_java() {
    local want
    want="$(stamp_of "$here/pom.xml" "$here"/java/*.java)"
    is_fresh classes "$want" && return 0
    rm -rf "$dir/java/classes"
    javac -cp "$dir/java/lib/*" -d "$dir/java/classes" "$here"/java/*.java 2>"$dir/javac.log" || {
        cat "$dir/javac.log" >&2
        say "the Java program of the tests does not compile"
        exit 1
    }
    mark classes "$want"
}

install_java_clients() {
    need_command javac default-jdk-headless
    need_command mvn maven
    install_java
    compile_java
}

# once NAME FILE...: runs install_NAME, unless it has succeeded with the same files.
once() {
    local name="$1" want
    want="$(stamp_of "${@:2}")"
    is_fresh "$name" "$want" && return 0
    say "installing $name"
    ("install_$name") >"$dir/$name.log" 2>&1 ||
        cannot "could not install $name, see $dir/$name.log: $(tail -n 1 "$dir/$name.log")"
    mark "$name" "$want"
}

packages="$here/members/package.json"
binding="$dir/js/node_modules/@confluentinc/kafka-javascript"
librdkafka="$binding/deps/librdkafka"

install_npm_packages() {
    mkdir -p "$dir/js" && cd "$dir/js" && cp "$packages" . && npm install --ignore-scripts
}

# The npm package contains the sources of librdkafka, with its tests.
install_librdkafka() {
    cd "$librdkafka" &&
        bash configure --disable-optimization --disable-debug-symbols --disable-curl \
            --disable-gssapi --disable-lz4-ext &&
        make -C src && make -C src-cpp
}

# The package's own installer downloads binaries from outside the registry. One source file compiles
# fastest; common.cc is first, because it specializes templates that the others use.
install_binding() {
    local headers
    headers="$(node -p 'path.resolve(process.execPath, "../../include/node")')" &&
        cd "$binding" && mkdir -p build/Release &&
        { echo src/common.cc; printf '%s\n' src/*.cc | grep -v common; } | sed 's/.*/#include "&"/' >all.cc &&
        g++ -std=c++20 -w -shared -fPIC all.cc \
            -I. -I"$headers" -I"$dir/js/node_modules/nan" -I"$librdkafka"/src{,-cpp} \
            -L"$librdkafka"/src{,-cpp} -Wl,-rpath,"$librdkafka"/src{,-cpp} -lrdkafka++ -lrdkafka \
            -o build/Release/confluent-kafka-javascript.node
}

install_franz_go() { cd "$here/members/go" && go build -buildvcs=false -o "$dir/franz-go" .; }

install_franz_go_older() {
    cd "$here/members/go" && go build -buildvcs=false -modfile=older.mod -o "$dir/franz-go-older" .
}

install_sarama() { cd "$here/members/sarama" && go build -buildvcs=false -o "$dir/sarama" .; }

install_kafka_go() { cd "$here/members/kafka-go" && go build -buildvcs=false -o "$dir/kafka-go" .; }

install_librdkafka_suite() { make -C "$librdkafka/tests" build; }

# The package lacks two files that its tests import. service.py starts brokers, which we do instead.
install_kafka_python_suite() {
    rm -rf "$dir/kafka-python" && mkdir "$dir/kafka-python" && cd "$dir/kafka-python" &&
        "$dir/venv/bin/pip" install pytest-mock==3.15.1 &&
        "$dir/venv/bin/pip" download --no-deps --no-binary kafka-python \
            "$(grep '^kafka-python' "$here/requirements.txt")" &&
        tar -xf ./*.tar.gz --strip-components 1 &&
        touch test/__init__.py &&
        echo 'ExternalService = SpawnedService = lambda *_: None' >test/service.py
}

# The test jar with LocalTieredStorage, in the version of the other jars.
install_kafka_store() {
    rm -rf "$dir/kafka-store" &&
        mvn -q -B -f "$here/pom.xml" dependency:copy "-DoutputDirectory=$dir/kafka-store" \
            "-Dartifact=org.apache.kafka:kafka-storage:$(sed -n 's|.*<kafka.version>\(.*\)<.*|\1|p' "$here/pom.xml"):jar:test"
}

shops="$here/guests/programs"

install_go_shop() { cd "$shops/go" && CGO_ENABLED=0 go build -buildvcs=false -o "$dir/guests/go-shop" .; }

install_java_shops() {
    rm -rf "$dir"/guests/{lib,classes} &&
        mvn -q -B -f "$shops/java/pom.xml" dependency:copy-dependencies "-DoutputDirectory=$dir/guests/lib" &&
        javac -cp "$dir/guests/lib/*" -d "$dir/guests/classes" "$shops"/java/{,shop/}*.java &&
        cp "$shops/java/logback.xml" "$dir/guests/classes"
}

zookeeper_pom="$here/zookeeper/pom.xml"

fetch_profile() {
    rm -rf "${dir:?}/$1/lib" &&
        mvn -q -B -f "$zookeeper_pom" "-P$1" dependency:copy-dependencies \
            "-DoutputDirectory=$dir/$1/lib"
}

install_zookeeper() { fetch_profile zookeeper; }

install_kafka39() { fetch_profile kafka39; }

install_zookeeper_classes() {
    rm -rf "$dir/zookeeper/classes" &&
        javac -cp "$dir/zookeeper/lib/*" -d "$dir/zookeeper/classes" "$here"/zookeeper/java/*.java
}

install_kazoo() { "$dir/venv/bin/python" -m pip install kazoo==2.11.0; }

install_kazoo_suite() { "$dir/venv/bin/python" -m pip install -r "$here/zookeeper/requirements.txt"; }

if [ -n "$part" ]; then
    case "$part" in
    python) install_python ;;
    kcat) need_command kcat kcat ;;
    java) install_java_clients ;;
    kafkajs) once npm_packages "$packages" ;;
    confluent-js) for step in npm_packages librdkafka binding; do once $step "$packages"; done ;;
    librdkafka-suite) for step in npm_packages librdkafka{,_suite}; do once "$step" "$packages"; done ;;
    franz-go) once franz_go "$here"/members/go/* ;;
    franz-go-older) once franz_go_older "$here"/members/go/* ;;
    sarama) once sarama "$here"/members/sarama/* ;;
    kafka-go) once kafka_go "$here"/members/kafka-go/* ;;
    kafka-python-suite) once kafka_python_suite "$here/requirements.txt" ;;
    kafka-store) once kafka_store "$here/pom.xml" ;;
    go-shop) once go_shop "$shops"/go/* ;;
    java-shops)
        need_command javac default-jdk-headless
        need_command mvn maven
        once java_shops "$shops"/java/{,shop/}*.*
        ;;
    zookeeper | kafka39)
        need_command javac default-jdk-headless
        need_command mvn maven
        once "$part" "$zookeeper_pom"
        ;;
    zookeeper-classes) once zookeeper_classes "$zookeeper_pom" "$here"/zookeeper/java/*.java ;;
    kazoo) once kazoo "$here/requirements.txt" ;;
    kazoo-suite) once kazoo_suite "$here"/{,zookeeper/}requirements.txt ;;
    *) say "unknown part '$part'"; exit 2 ;;
    esac
    exit 0
fi

need_command kcat kcat
install_python
install_java_clients
say "ready in $dir"
