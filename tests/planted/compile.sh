#!/bin/sh
# compile.sh COMMAND… SOURCE: the compiler launcher of the scratch copy. The one object that contains
# $PLANTED_FILE is never in the cache, so it is compiled without optimization and without warnings:
# a mutant may leave a variable unused. All other commands are unchanged.
for source; do :; done
if [ -n "$PLANTED_FILE" ] && echo "$source" | grep -qF "$PLANTED_FILE" - "$source"; then
    CCACHE_DEPEND=1 exec "$@" -O0 -g0 -w --param=ggc-min-heapsize=1500000
fi
exec "$@"
