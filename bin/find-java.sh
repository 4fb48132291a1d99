# Functions that find a suitable Java and set the locale that it needs. bin/metastore,
# bin/make-start-cache and mvnw source this file, so that all of them search the same places. It needs
# only a POSIX shell.
#
# use_utf8
#   Sets a UTF-8 locale unless the current one is UTF-8. Java decodes arguments, environment variables
#   and file names by the locale. In the locale C, which is common in containers and under systemd, it
#   loses every byte above 127. A locale that is set but not installed acts like the locale C.
#
# find_java MINIMUM PROGRAM
#   Finds Java MINIMUM or later. PROGRAM is `java` if a runtime is enough, `javac` if a JDK is needed.
#   Returns 0 and sets java_home if it finds one. Otherwise returns 1 and sets java_seen to one line for
#   each Java that it has rejected.
#
# require_platform DISTRIBUTION
#   Returns 1, and prints the reason, if a distribution is for another platform and its runtime does not run.
#
# The first suitable Java of JAVA_HOME and PATH is used. Otherwise it is the newest one in the usual
# folders. Tests set METASTORE_JAVA_ROOT, a prefix for the absolute paths of these folders.
# shellcheck shell=sh

use_utf8() {
  if [ "$(locale charmap 2>/dev/null)" != UTF-8 ]; then
    LC_ALL=C.UTF-8
    export LC_ALL
  fi
}

find_java() {
  java_home='' java_seen='' java_known=':' java_newest=0
  if [ -n "${JAVA_HOME-}" ]; then
    if [ ! -x "$JAVA_HOME/bin/java" ]; then
      java_note "JAVA_HOME=$JAVA_HOME: no bin/java in it"
    elif java_try "$JAVA_HOME" 'JAVA_HOME=' "$1" "$2"; then
      java_home=$JAVA_HOME
      return 0
    fi
  fi
  if java_on_path=$(command -v java); then
    # The java on PATH is usually a link, or a stub that selects a JDK. Java itself knows its home.
    java_probe "$java_on_path"
    if [ -n "$java_probed_home" ] && java_try "$java_probed_home" 'PATH: ' "$1" "$2"; then
      java_home=$java_probed_home
      return 0
    fi
  fi
  java_root=${METASTORE_JAVA_ROOT-}
  for java_candidate in \
    "$java_root"/usr/lib/jvm/* "$java_root"/usr/java/* \
    "$java_root"/opt/* "$java_root"/opt/java/* \
    "${HOME-}"/.sdkman/candidates/java/* "${HOME-}"/.jdks/* \
    "$java_root"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOME-}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    "$java_root"/opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    "$java_root"/usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    if [ -x "$java_candidate/bin/java" ] \
      && java_try "$java_candidate" '' "$1" "$2" \
      && [ "$java_version" -gt "$java_newest" ]; then
      java_newest=$java_version java_home=$java_candidate
    fi
  done
  [ -n "$java_home" ]
}

# java_try HOME LABEL MINIMUM PROGRAM: returns 0 if the Java in HOME is suitable; sets java_version. Tries
# each home only once, even if several links lead to it.
java_try() {
  java_real=$(cd -P -- "$1" 2>/dev/null && pwd -P) || return 1
  case $java_known in *":$java_real:"*) return 1 ;; esac
  java_known=$java_known$java_real:
  java_probe "$1/bin/java"
  if [ -z "$java_version" ]; then
    java_note "$2$1: does not run"
  elif [ "$java_version" -lt "$3" ]; then
    java_note "$2$1: Java $java_version"
  elif [ ! -x "$1/bin/$4" ]; then
    java_note "$2$1: Java $java_version, but without $4: a runtime, not a JDK"
  else
    return 0
  fi
  return 1
}

# java_probe EXECUTABLE: sets java_version (a number, empty if it does not run) and java_probed_home.
java_probe() {
  java_settings=$(unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    "$1" -XshowSettings:properties -version 2>&1) || java_settings=''
  java_version=$(printf '%s\n' "$java_settings" \
    | sed -n 's/^ *java\.specification\.version = \(1\.\)\{0,1\}\([0-9][0-9]*\).*/\2/p')
  java_probed_home=$(printf '%s\n' "$java_settings" | sed -n 's/^ *java\.home = //p')
}

java_note() {
  java_seen="$java_seen
  $1"
}

require_platform() {
  java_machine=$(uname -sm 2>/dev/null) || return 0
  for java_loader in "${METASTORE_JAVA_ROOT-}"/lib/ld-musl-*; do
    [ ! -e "$java_loader" ] || java_machine="$java_machine with musl"
  done
  # The name of RocksDB's library tells the platform of the build.
  for java_library in "$1"/native/librocksdbjni*; do
    case ${java_library##*/}:$java_machine in
      *-linux64.so:'Linux x86_64' | *-linux-aarch64.so:'Linux aarch64') return 0 ;;
      *-osx-x86_64.jnilib:'Darwin x86_64' | *-osx-arm64.jnilib:'Darwin arm64') return 0 ;;
      *-linux64.so:*) java_platform='Linux with glibc on x86-64' ;;
      *-linux-aarch64.so:*) java_platform='Linux with glibc on arm64' ;;
      *-osx-x86_64.jnilib:*) java_platform='macOS on x86-64' ;;
      *-osx-arm64.jnilib:*) java_platform='macOS on arm64' ;;
      *) return 0 ;;
    esac
  done
  # An emulator such as Rosetta may run it all the same, and a machine with glibc may have musl too.
  ! (unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS && "$1/runtime/bin/java" -version) >/dev/null 2>&1 || return 0
  echo "metastore: the distribution in $1 is built for $java_platform, and its Java runtime does not run on this" \
    "platform ($java_machine). Use a distribution that is built for this platform; a build is for the machine that runs it." >&2
  return 1
}

# java_missing PROGRAM WANTED ADVICE: prints the result of a search without success to standard error.
java_missing() {
  {
    echo "$1: no $2 found."
    if [ -n "$java_seen" ]; then
      echo "Looked at:$java_seen"
    else
      echo 'There is no Java in JAVA_HOME, on PATH or in the usual folders.'
    fi
    echo "$3"
  } >&2
}
