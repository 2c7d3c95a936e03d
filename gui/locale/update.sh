#!/bin/bash
# Brings the .po files of this folder up to date with the sources: adds new texts, marks reworded ones as fuzzy, and
# removes unused ones. The files are sorted and have no line numbers or dates, so that branches merge easily.
#
#     update.sh               update every .po file
#     update.sh LANGUAGE      begin a translation, such as es or de_AT
#     update.sh --template    print the texts of the sources
set -euo pipefail
cd "$(dirname "$0")/../.."
export LC_ALL=C.UTF-8
readonly layout=(--sort-output --no-location --no-wrap)

template() {
    find core sim gui cli -name '*.[ch]pp' -o -path 'gui/page/web/*.js' | sort |
        xgettext --files-from=- --output=- --from-code=UTF-8 --package-name=Glasslog "${layout[@]}" \
            --add-comments=Translators: --keyword --keyword={tr,tr_,tr_later,tr_both,phrase} \
            --keyword=plural:1,2 --keyword=in_context:1c,2 |
        sed '/^"POT-Creation-Date:/d'
}

if [ "${1:-}" = --template ]; then
    template
    exit
fi

texts="$(mktemp)"
trap 'rm "$texts"' EXIT
template >"$texts"
if [ $# -gt 0 ] && [ ! -e "gui/locale/$1.po" ]; then
    msginit --no-translator --locale="$1.UTF-8" --input="$texts" --output="gui/locale/$1.po"
fi
for catalog in gui/locale/*.po; do
    msgmerge --quiet --update --backup=none "$catalog" "$texts"
    msgattrib --no-obsolete "${layout[@]}" --output-file="$catalog" "$catalog"
    msgfmt --check --statistics --verbose --output-file=/dev/null "$catalog"
done
