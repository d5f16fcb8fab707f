#!/usr/bin/env bash
# Pays for an order as a plain REST caller: account 7 at one bank is debited and account 12 at another is credited, or neither.
# The banks are the Spring services of the demo (mvn -Pdemo). Needs curl and jq.
# Usage: order.sh AMOUNT, such as 10.00. The exit code is 0 only if the payment is committed.
set -euo pipefail
amount=${1:?usage: order.sh AMOUNT}
coordinator=${COORDINATOR:-http://127.0.0.1:8700}
bank_a=${BANK_A:-http://127.0.0.1:8711}
bank_b=${BANK_B:-http://127.0.0.1:8712}

post() { curl -sS --fail-with-body --max-time 30 -H 'Content-Type: application/json' "$@"; }

# Only the coordinator gets the token, if it needs one.
coordinate() {
  post ${CONCORDAT_TOKEN:+-H "Authorization: Bearer $CONCORDAT_TOKEN"} -w '\n' -d "$2" "$coordinator/v1/transactions$1"
}

# An abort releases the rows of the earlier calls.
abort() {
  printf '\n%s\n' "$1" >&2
  coordinate "/$id/abort" '{}' >/dev/null
  exit 1
}

headers=$(mktemp)
trap 'rm -f "$headers"' EXIT
counted=()

# A success counts only if the service has kept the call for this transaction. A repeated value comes from a cache.
call() {
  post -H "Concordat-Transaction: $context" -D "$headers" -d "$2" "$1" || abort "The call to $1 has failed, so the order is aborted."
  decision=$(grep -i '^Concordat-Call:' "$headers" | cut -d : -f 2- | tr -d ' \r' || true)
  if [[ $decision == undone* || $decision == failed* ]] || grep -q '^HTTP/[0-9.]* 3' "$headers"; then
    abort "The call to $1 has failed or was redirected, so the order is aborted."
  elif [[ $decision != "kept;transaction=\"$id\""* || ${counted[*]-} == *"$decision"* ]]; then
    abort "The call to $1 did not participate, so the order is aborted. Its write may remain. Does that service have a current starter?"
  fi
  counted+=("$decision")
}

begun=$(coordinate '' '{"name":"order"}') || { echo "$begun" >&2; exit 1; }
id=$(jq -er .transaction <<<"$begun")
context=$(jq -er .context <<<"$begun")

call "$bank_a/accounts/7/entries" "{\"amount\":\"-$amount\"}"
call "$bank_b/accounts/12/entries" "{\"amount\":\"$amount\"}"

# 200 is committed, and 409 transaction-aborted is not. After a 5xx or no response, repeat this request, not the calls.
coordinate "/$id/commit" "{\"calls\":${#counted[@]}}"
