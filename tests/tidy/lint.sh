#!/usr/bin/env bash
# The steps of ./run lint and ./run format. Run it from the top of the repository.
#
#   lint.sh format          formats C++, and sorts the imports of Python
#   lint.sh check           clang-format, ruff and shellcheck
#   lint.sh new [COMMIT]    clang-tidy on the C++ files that were added since then, and mypy on such Python, except system tests
#   lint.sh tidy COMMAND…   as the compiler launcher of the preset `lint`: clang-tidy on one object's sources
set -euo pipefail

readonly version_1=2d784bbc

files() { git ls-files -z --cached --others --exclude-standard -- "$@"; }

clang_format() { files '*.cpp' '*.hpp' | xargs -0 -n 200 -P "$(nproc)" clang-format-19 "$@"; }

ruff() { "${GLASSLOG_SYSTEM_DIR:-build/system}/venv/bin/ruff" check --quiet "$@"; }

# Scripts without an extension are recognized by their first line.
shell_scripts() {
    files '*.sh'
    git grep -n -E '^#!.*[/ ](ba)?sh$' -- ':!*.sh' | sed -n 's/:1:#!.*//p' | tr '\n' '\0'
}

check() {
    local status=0
    clang_format --dry-run --Werror || { echo "lint: ./run format repairs the format" >&2; status=1; }
    ruff || status=1
    shell_scripts | xargs -0 shellcheck || status=1
    return $status
}

# Only the preprocessor follows, for the list of headers. Ninja then repeats the check after a change of one of them.
tidy() {
    clang-tidy-19 --quiet -p . "${@: -1}" 2>&1 | { grep -v ' generated\.$' || true; }
    "$@" -M -w
    local previous argument
    for argument in "$@"; do
        if [ "${previous:-}" = -o ]; then : >"$argument"; fi
        previous=$argument
    done
}

# added COMMIT PATHSPEC…. Git sees that a file has only moved if its new name is in the index, so this uses a copy.
added() {
    cp "$(git rev-parse --git-path index)" build/lint.index || return
    local -x GIT_INDEX_FILE=build/lint.index
    git add --intent-to-add . || return
    git diff -z --name-only --find-renames --diff-filter=A --merge-base "$1" -- "${@:2}"
}

check_new() {
    local status=0
    if ! git cat-file -e "$1^{commit}" 2>/dev/null; then
        echo "lint: this clone lacks the commit $1, so no file counts as new; if it is shallow, run git fetch --unshallow" >&2
        [ "$1" = $version_1 ]
        return
    fi
    added "$1" '*.cpp' '*.hpp' | xargs -0 -r tests/tidy/tidy_files.py build/editor || status=1
    # One by one, because scripts in different folders have the same name. They may call older code without annotations.
    added "$1" '*.py' ':!tests/system' | MYPYPATH=docs/examples xargs -0 -r -n 1 \
        "${GLASSLOG_SYSTEM_DIR:-build/system}/venv/bin/mypy" --strict --allow-untyped-calls --follow-imports=silent \
        --no-error-summary --cache-dir=build/mypy || status=1
    return $status
}

case "${1:-}" in
    format) clang_format -i; ruff --select I --fix ;;
    check) check ;;
    new) check_new "${2:-$version_1}" ;;
    tidy) tidy "${@:2}" ;;
    *) echo "usage: tests/tidy/lint.sh format|check|new [COMMIT]|tidy COMMAND…" >&2; exit 2 ;;
esac
