#!/bin/sh
# Runs Maven on a JDK that is new enough, whatever `java` is by default. Without an mvn on PATH, it fetches the Maven
# of .mvn/maven.sha512 into ~/.cache/metastore: from Apache's archive, or from the Maven repository at MVNW_REPOURL.
# "./mvnw verify" without further arguments adds the profile quick, and shortens Maven's output.
set -eu

here=$(cd -- "$(dirname -- "$0")" && pwd -P)
. "$here/bin/find-java.sh"
use_utf8

fail() {
  echo "mvnw: $1" >&2
  echo 'Or install Maven 3.10 or later from https://maven.apache.org.' >&2
  exit 1
}

# download URL FILE
download() {
  if command -v curl >/dev/null; then
    curl --fail --silent --show-error --location --connect-timeout 30 --speed-time 60 --output "$2" "$1"
  elif command -v wget >/dev/null; then
    wget -q -T 60 -O "$2" "$1"
  else
    fail 'fetching Maven needs curl or wget. Install one of them.'
  fi
}

# shasum is a Perl program, and Perl complains about C.UTF-8 on a macOS that lacks this locale.
sha512() {
  if command -v sha512sum >/dev/null; then sha512sum; else LC_ALL=C shasum -a 512; fi
}

# Unpacks $archive as $cache/$name, if it has $checksum. The folder gets its name only when it is complete.
fetch_maven() (
  version=${name#apache-maven-}
  url=https://archive.apache.org/dist/maven/maven-${version%%.*}/$version/binaries/$archive
  [ -z "${MVNW_REPOURL-}" ] || url=${MVNW_REPOURL%/}/org/apache/maven/apache-maven/$version/$archive
  echo "mvnw: fetching Maven $version into $cache ..." >&2
  work=$(mkdir -p "$cache" && mktemp -d "$cache/fetch.XXXXXX") ||
    fail "cannot write to $cache. Set XDG_CACHE_HOME to another folder."
  trap 'rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM
  download "$url" "$work/$archive" || fail "cannot fetch $archive. Set MVNW_REPOURL to a Maven repository that has it."
  found=$(sha512 <"$work/$archive") || fail 'checking Maven needs sha512sum or shasum. Install one of them.'
  [ "${found%% *}" = "$checksum" ] || fail "$archive does not have the checksum in .mvn/maven.sha512. Try again."
  tar -xzf "$work/$archive" -C "$work" || fail "cannot unpack $archive in $cache. That needs tar, gzip and free space."
  # Another mvnw may have been faster.
  mv "$work/$name" "$cache" 2>/dev/null || [ -x "$maven" ] || fail "$cache/$name is damaged. Delete it."
)

# shorten LOG: copies Maven's output to LOG, and prints the modules, the errors, the result and the number of tests.
# The last line of the input is Maven's exit code.
shorten() {
  run=0 failures=0 errors=0 skipped=0 code=1 shown='' explained=''
  while IFS= read -r line; do
    printf '%s\n' "$line" >&3
    # A line without a level, as in a stack trace, belongs to the line before it.
    case $line in
      *'mvnw: exit code '*) code=${line##* } shown='' ;;
      '[INFO] Building '*']' | '[INFO] BUILD '* | '[INFO] Total time'*) shown='' && printf '%s\n' "${line#* }" ;;
      '[ERROR]'* | '[WARNING] '*.java:*) shown=yes explained=yes ;;
      '[INFO]'* | '[WARNING]'*) shown='' ;;
    esac
    [ -z "$shown" ] || printf '%s\n' "$line"
    case $line in
      *'Time elapsed'*) ;;
      '['*'] Tests run: '*)
        IFS=':,' read -r _ a _ b _ c _ d _ <<TOTALS
$line
TOTALS
        run=$((run + a)) failures=$((failures + b)) errors=$((errors + c)) skipped=$((skipped + d))
        ;;
    esac
  done 3>"$1"
  [ "$code" = 0 ] || [ -n "$explained" ] || tail -n 40 "$1"
  echo "The whole output, with the seeds of random tests, is in $1."
  echo "Tests run: $run, Failures: $failures, Errors: $errors, Skipped: $skipped"
  # Maven can be told to ignore failed tests.
  [ "$code" != 0 ] || [ $((failures + errors)) = 0 ] || code=1
  return "$code"
}

if ! find_java 25 javac; then
  java_missing mvnw 'JDK 25 or later' \
    'Install one (Debian 13: apt install openjdk-25-jdk-headless; others: https://adoptium.net), or set JAVA_HOME to one.'
  exit 1
fi

maven=mvn
if ! command -v mvn >/dev/null; then
  read -r checksum archive <"$here/.mvn/maven.sha512"
  name=${archive%-bin.tar.gz}
  [ -n "${XDG_CACHE_HOME:-${HOME-}}" ] || fail 'fetching Maven needs a folder. Set HOME or XDG_CACHE_HOME.'
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/metastore
  maven=$cache/$name/bin/mvn
  [ -x "$maven" ] || fetch_maven
fi

JAVA_HOME=$java_home
export JAVA_HOME
if [ "$*" != verify ] || [ "$(pwd -P)" != "$here" ]; then
  exec "$maven" "$@"
fi

mkdir -p target
{
  code=0
  "$maven" --batch-mode -Pquick verify 2>&1 || code=$?
  echo "mvnw: exit code $code"
} | shorten target/verify.log
