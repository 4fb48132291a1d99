#!/bin/sh
# Adds the start cache to the distribution: start-cache.sh FOLDER KEPT MAKE
#
# Creating the cache requires a start and a stop of the server. Therefore a copy is kept in KEPT, and the
# cache is created again only if an input has changed. The JVM compares only times and sizes of jars, which
# may be equal for different builds. This script compares their content, and the time that the build gives all files.
#
# Unless MAKE is true, no new cache is created. The file FOLDER.cache-postponed then tells bin/metastore of the
# clone to complete the build before it starts a server.
set -eu

folder=$1 kept=$2 make=$3
rm -f "$folder.cache-postponed"

made_from=$({
  cat "$folder"/lib/*.jar "$folder/runtime/lib/modules" "$folder"/conf/*.options "$folder/bin/make-start-cache"
  date -r "$folder/runtime/lib/modules" +%s
} | cksum)
if [ "$(cat "$kept/made-from" 2>/dev/null)" != "$made_from" ]; then
  if [ "$make" != true ]; then
    : >"$folder.cache-postponed"
    exit 0
  fi
  rm -rf "$kept"
  # Without a cache the server only starts more slowly, so the build does not fail.
  "$folder/bin/make-start-cache" || exit 0
  [ -d "$folder/cache" ] || exit 0
  cp -Rp "$folder/cache" "$kept"
  printf '%s\n' "$made_from" >"$kept/made-from"
else
  mkdir -m 755 "$folder/cache"
  cp -p "$kept"/start.* "$kept"/client.* "$folder/cache"
fi
# A JVM with a start cache does not read the runtime's own class archive.
rm -f "$folder"/runtime/lib/server/*.jsa
