#!/usr/bin/env bash
# An initiator that follows the full contract, as a starter does: it signs its calls, collects their branches and receipts,
# and lists them in the commit. One order takes items from two warehouses, or from none. Needs curl and openssl, and:
#   export TRANSACTION_SECRET=$(openssl rand -hex 32)
#   java -jar coordinator/target/concordat-coordinator.jar
#   python3 docs/examples/participant.py north 9001 north.db
#   python3 docs/examples/participant.py south 9002 south.db
# Usage: full-contract.sh ITEMS-FROM-NORTH ITEMS-FROM-SOUTH. The exit code is 0 only if the order is committed.
set -euo pipefail
usage='usage: full-contract.sh ITEMS-FROM-NORTH ITEMS-FROM-SOUTH'
from_north=${1:?$usage} from_south=${2:?$usage}
secret=${TRANSACTION_SECRET:?set it to the secret of the services}
coordinator=${COORDINATOR:-http://127.0.0.1:8700}
north=${NORTH:-http://127.0.0.1:9001}
south=${SOUTH:-http://127.0.0.1:9002}

post() { curl -sS --max-time 30 -H 'Content-Type: application/json' "$@"; }

# Prints the value of a response header, and fails if the response lacks it.
header() { sed '/^$/q' <<<"$response" | grep -i "^$1:" | cut -d: -f2- | paste -sd, -; }

# Prints the value of a parameter of an item, if it has one.
parameter() { sed -nE "s/.*;$1=\"?([^\";]*).*/\1/p" <<<"$2"; }

abort() {
  echo "The order has failed: $1" >&2
  post -f -o /dev/null -d "{\"branches\":[$branches]}" "$coordinator/v1/transactions/$id/abort"
  exit 1
}

# Adds the branches of the response to the list. Each has a vote, or the instance that holds it open.
collect_branches() {
  local items item branch vote state
  items=$(header Concordat-Branches) || abort "the response has no Concordat-Branches header"
  [[ $items != *vote=refused* && $items != *'cause="failed-work'* ]] || abort "a nested call has failed: $items"
  while read -r item; do
    branch=$(cut -d'"' -f2 <<<"$item") vote=$(parameter vote "$item")
    [[ ${branch##*.} != 00* ]] || vote=read-only # an outcome marker
    state="\"vote\":\"$vote\""
    [[ $vote ]] || state="\"instance\":\"$(parameter instance "$item")\""
    [[ $vote || $(header Concordat-Receipts) == *"\"$branch\";"* ]] || abort "held branch $branch has no receipt"
    branches+="${branches:+,}{\"branch\":\"$branch\",\"participant\":\"$(parameter participant "$item")\",$state}"
  done < <(grep -oE '"[A-Za-z0-9.]+"(;[a-z-]+=("[^"]*"|[^;,]+))+' <<<"$items")
}

# Keeps the receipts of this call as lines of "branch sum".
collect_receipts() {
  local item
  while read -r item; do
    receipts+="$(cut -d'"' -f2 <<<"$item") $(parameter sum "$item")"$'\n'
  done < <(header Concordat-Receipts | tr , '\n' | grep -F "call=\"$1\"")
}

# Prints the total of each held branch. The shell's arithmetic wraps around at 64 bits, as the contract requires.
totals() {
  local branch sum total
  for branch in $(cut -d' ' -f1 <<<"$receipts" | sort -u); do
    total=0
    for sum in $(awk -v branch="$branch" '$1 "" == branch "" { print $2 }' <<<"$receipts"); do total=$((total + 0x$sum)); done
    printf '"%s";sum="%016x"\n' "$branch" "$total"
  done | paste -sd, -
}

# call ID URL BODY: one call of a conversation. Any failure aborts, because a lost call may have left work.
call() {
  local sent left signature
  sent=$(date +%s) left=$(((deadline - SECONDS) * 1000))
  signature=$(printf 'concordat-transaction:"%s";branch="%s";prepare="on-request";rules="single-transaction";sent=%s;timeout=%s' \
    "$id" "$1" "$sent" "$left" | openssl dgst -sha256 -hmac "$secret" | sed 's/.* //')
  response=$(post -i -d "$3" "$2" -H "Concordat-Transaction: \"$id\";timeout=$left;branch=\"$1\";prepare=on-request$(
    );rules=single-transaction;sent=$sent;signature=\"$signature\"" | tr -d '\r') || abort "no response from $2"
  [[ $(head -1 <<<"$response") == *' 2'[0-9][0-9]* ]] || abort "$2 responded $(tail -1 <<<"$response")"
  if header Concordat-Abort || header Concordat-Refusal; then abort "$2 demands an abort"; fi >/dev/null
  collect_branches
  collect_receipts "$1"
}

branches='' receipts='' deadline=$((SECONDS + 20))
id=$(post -f -d '{"name":"order","timeout":"PT20S"}' "$coordinator/v1/transactions" | grep -o '"transaction":"[0-9A-Z]*"' | cut -d'"' -f4)

call 1 "$north/reserve" "{\"items\":$from_north}"
call 2 "$south/reserve" "{\"items\":$from_south}"

# The coordinator collects the votes, compares the receipts and decides. 200 is committed and 409 aborted. After any other
# response the outcome is unknown, and the same request may be repeated.
post --fail-with-body --retry 3 -w '\n' -H "Concordat-Receipts: $(totals)" -d "{\"branches\":[$branches]}" \
  "$coordinator/v1/transactions/$id/commit"
