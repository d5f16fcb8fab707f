#!/usr/bin/env bash
# Pays for an order as a plain REST caller: account 7 at one bank is debited and account 12 at another is credited, or neither.
# The banks are the Spring services of the demo (mvn -q -Pdemo). Needs curl and jq.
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

# A failed call aborts the transaction, which releases the rows of the earlier calls.
call() {
  post -H "Concordat-Transaction: $context" -d "$2" "$1" && return
  printf '\nThe call to %s has failed, so the order is aborted.\n' "$1" >&2
  coordinate "/$id/abort" '{}' >/dev/null
  exit 1
}

begun=$(coordinate '' '{"name":"order"}') || { echo "$begun" >&2; exit 1; }
id=$(jq -er .transaction <<<"$begun")
context=$(jq -er .context <<<"$begun")

call "$bank_a/accounts/7/entries" "{\"amount\":\"-$amount\"}"
call "$bank_b/accounts/12/entries" "{\"amount\":\"$amount\"}"

# 200 is committed, and 409 transaction-aborted is not. After a 5xx or no response, repeat this request, not the calls.
coordinate "/$id/commit" '{"calls":2}'
