#!/bin/sh
# Replaces the authority of a running cluster in three steps. No member restarts, and no connection
# ends.
#
#   rotate.sh begin MEMBER...    members accept certificates of the old and of a new authority
#   rotate.sh renew MEMBER...    members get certificates of the new authority
#   rotate.sh end MEMBER...      members accept certificates of the new authority only
#
# It works in a folder with the authority, in authority/, and with a folder for each member. Such a
# folder has the files that the member uses: trusted.crt, member.crt and member.key. After each step,
# copy the folders to the members.
set -eu
scripts=$(cd "$(dirname "$0")" && pwd)
step=$1
shift

case $step in
  begin)
    "$scripts/authority.sh" authority.new
    cat authority/ca.crt authority.new/ca.crt > trusted.crt
    ;;
  renew)
    for member in "$@"; do
      hosts=$(openssl x509 -in "$member/member.crt" -noout -text \
        | sed -n '/X509v3 Subject Alternative Name/{n;s/IP Address/IP/g;s/ //g;p;}')
      "$scripts/issue.sh" authority.new "$member/next" "$member" "$hosts"
      mv "$member/next.key" "$member/member.key"
      mv "$member/next.crt" "$member/member.crt"
    done
    ;;
  end)
    mv authority authority.old
    mv authority.new authority
    cp authority/ca.crt trusted.crt
    ;;
  *)
    echo "rotate.sh: begin, renew or end, not $step" >&2
    exit 2
    ;;
esac
for member in "$@"; do
  cp trusted.crt "$member/trusted.crt"
done
