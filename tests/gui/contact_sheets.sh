#!/usr/bin/env bash
# Shows every stop of a lesson beside its sentence: ./run sheets.
#
# OUT/NAME.LANG/NN.png is the screen at one stop, and OUT/NAME.LANG.png has all of them. A twin is called NAME-twin.
# Without files, it takes all lessons, twins and exercises. With BLIND=1 the pictures have only the stage, for a reviewer
# who is to say what happens, and the sentences are in OUT/NAME.LANG.txt.
set -euo pipefail
shopt -s nullglob

if [ $# -lt 3 ] || [[ ! "$3" =~ ^(pt|en)$ ]]; then
    echo "usage: $0 BIN OUT pt|en [FILE.scenario…]" >&2
    exit 2
fi
readonly bin=$1 out=$2 language=$3
files=("${@:4}")
if [ ${#files[@]} -eq 0 ]; then
    mapfile -t files < <(find "$(dirname "$(readlink -f "$0")")/../../scenarios/lessons" -name '*.scenario' | sort)
fi
export QT_QPA_PLATFORM=offscreen MAGICK_THREAD_LIMIT=1 LANG=C.UTF-8

# pictures FILE FOLDER
pictures() {
    local window=("$bin/glasslog-gui" "$1" --lang "$language" --theme light --size 1366x768)
    if [ "${BLIND:-0}" = 1 ]; then
        "${window[@]}" --stop all --export "$2/stop.png" >/dev/null && "${window[@]}" --export "$2.txt" >/dev/null
    else
        "${window[@]}" --stop 1 --screenshot "$2/"
    fi
}

status=0
for file in "${files[@]}"; do
    name=$(basename "$file" .scenario)
    if [[ "$file" = *twins/* ]]; then name+=-twin; fi
    folder=$out/$name.$language
    mkdir -p "$folder"
    rm -f "$folder"/*.png "$folder.png"
    pictures "$file" "$folder" || { echo "$file has no sheet" >&2; status=1; continue; }
    for picture in "$folder"/stop-*.png; do mv "$picture" "$folder/${picture##*-}"; done
    montage "$folder"/*.png -scale 70% -tile 2x -geometry +6+6 -background '#808CA3' -depth 8 ppm:- |
        convert ppm:- -quality 10 "png24:$folder.png"
    echo "$folder.png"
done
exit "$status"
