#!/bin/sh
# Creates the Java runtime of the distribution: link-runtime.sh JDK FOLDER MODULES
#
# The runtime contains only modules of the JDK. The modules of the server are in lib/, where users can
# replace them. Linking takes seconds. Its inputs are recorded beside the result, and the script does
# nothing while they are unchanged.
set -eu

# Options for all Java programs of this machine must not shape what is shipped.
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS

jdk=$1 folder=$2 modules=$3

made_from=$(cat "$jdk/release"; echo "$modules"; cat "$0")
if [ -x "$folder/bin/java" ] && [ "$(cat "$folder.made-from" 2>/dev/null)" = "$made_from" ]; then
  exit 0
fi

rm -rf "$folder" "$folder.made-from"
mkdir -p "$(dirname "$folder")"
# Debug attributes are kept, so that stack traces have line numbers of the JDK. jlink runs for two seconds,
# and the second compiler would double that.
if ! output=$("$jdk/bin/jlink" -J-XX:TieredStopAtLevel=1 --add-modules "$modules" --output "$folder" \
  --no-man-pages --no-header-files --compress zip-6 2>&1); then
  echo "$output" >&2
  echo "link-runtime.sh: jlink of $jdk failed; a JDK without jmods/ that is no linkable one cannot make runtimes." >&2
  exit 1
fi
# The class archive makes every start faster by a third of a second. It is valid for one size of object
# headers: that of conf/jvm.options.
"$folder/bin/java" -XX:+UseCompactObjectHeaders -Xshare:dump >/dev/null
printf '%s\n' "$made_from" > "$folder.made-from"
