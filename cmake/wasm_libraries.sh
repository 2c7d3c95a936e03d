#!/usr/bin/env bash
# Builds fmt, zlib, lz4, zstd and snappy for WebAssembly from Debian's sources, into build/wasm-libraries/installed.
# Does nothing if this is done.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
work=$root/build/wasm-libraries
prefix=$work/installed
[ ! -f "$work/complete" ] || exit 0
rm -rf "$work"
mkdir -p "$work/apt/lists/partial"
cd "$work"
exec 3>&1 >log 2>&1
trap '[ $? -eq 0 ] || { tail -n 20 "$work/log"; echo "wasm_libraries: failed; see $work/log"; } >&3' EXIT

# A source list of its own: the machine's configuration needs no deb-src lines. Without security updates, because not
# every mirror has their sources.
# shellcheck disable=SC2016  # apt expands these.
apt-get indextargets --format 'deb-src $(REPO_URI) $(CODENAME) $(COMPONENT)' 'Created-By: Packages' 'Origin: Debian' |
    grep -Ev -- '-(updates|security|backports) ' | sort -u >apt/sources.list
apt=(apt-get -o "Dir::Etc::SourceList=$work/apt/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$work/apt/lists" -o "Dir::Cache=$work/apt" -o APT::Sandbox::User=)
"${apt[@]}" update
"${apt[@]}" source fmtlib zlib lz4 libzstd snappy
# Debian 13 patches lz4 to use the system's xxHash, which does not exist for WebAssembly.
if compgen -G 'lz4-*/debian/patches/use-system-xxhash.patch'; then
    rm -r lz4-*/
    dpkg-source --skip-patches --no-check -x lz4_*.dsc
fi

# build DIRECTORY [OPTION…]
build() {
    local source=$1 objects=objects/${1%%-*}
    shift
    cmake -S "$source" -B "$objects" -G Ninja --toolchain "$root/cmake/wasm32-wasi.cmake" \
        -DCMAKE_BUILD_TYPE=None -DCMAKE_INSTALL_PREFIX="$prefix" -DCMAKE_INSTALL_LIBDIR=lib \
        -DBUILD_SHARED_LIBS=OFF "$@"
    cmake --build "$objects" --target install -j "${JOBS:-$(nproc)}"
}

build fmtlib-* -DFMT_TEST=OFF -DFMT_DOC=OFF -DFMT_OS=OFF
build lz4-*/build/cmake -DLZ4_BUILD_CLI=OFF -DLZ4_BUILD_LEGACY_LZ4C=OFF
build libzstd-*/build/cmake -DZSTD_BUILD_PROGRAMS=OFF -DZSTD_BUILD_SHARED=OFF -DZSTD_MULTITHREAD_SUPPORT=OFF \
    -DZSTD_LEGACY_SUPPORT=OFF
# Debian's package builds a shared and a static library of one name.
sed -i 's/OUTPUT_NAME snappy)/OUTPUT_NAME snappy-static)/' snappy-*/CMakeLists.txt
build snappy-* -DSNAPPY_BUILD_TESTS=OFF -DSNAPPY_BUILD_BENCHMARKS=OFF
# zlib's CMake files always build a shared library, too.
(cd zlib-* && CC="clang-19 --target=wasm32-wasi" AR=llvm-ar-19 RANLIB=llvm-ranlib-19 CFLAGS=-O2 \
    ./configure --static --prefix="$prefix" && make install)
touch complete
