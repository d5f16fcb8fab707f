# The examples of the API description. Each has the required fields of its schema, and those that are listed here.

# The values of string fields, and of the items of string arrays, by field name.
fields:
  aborted: &transaction 01KJMJ4M00VXZNTR5PDC2SC1VT
  transaction: *transaction
  silent: *transaction
  victim: *transaction
  branch: "1"
  participant: bank-a
  participants: bank-a
  readers: bank-a
  instance: i-7
  channel: i-7
  holders: bank-a/i-7
  cluster: concordat
  clusters: concordat
  coordinator: concordat
  node: n1
  url: http://127.0.0.1:8081
  name: transfer
  names: "customer:7"
  holder: nightly-report
  claim: request-42
  ticket: 0123456789abcdef0123456789abcdef
  call: k3xz7q
  cut: c-17
  id: c-17
  database: d1k3xz
  handle: 00000003-0000001B-1
  server: "7301948264017"
  wait: w-1
  receipt: r-12
  cycle: 01KJMJ4M00VXZNTR5PDC2SC1VT waits for 01KJMJ4M00Q8B6H2N4R7T9W3YZ, which waits for it

# By schema: further fields, and other values. A field without a value gets the usual one.
AbortRequest: {reason: the customer has cancelled}
ActionView: {id: *transaction, action: retry, result: done, operator: alice, transaction: }
BeginRequest: {name: , label: order-4711, timeout: PT30S}
BegunView:
  name:
  deadline:
  branches: []
  context: '"01KJMJ4M00VXZNTR5PDC2SC1VT";cluster="concordat";ticket="0123456789abcdef0123456789abcdef"'
BranchRequest: {instance: }
BranchView: {vote: prepared, state: committed}
CallReport:
  branches: [{branch: k3xz7q, participant: bank-a, instance: i-7}]
  receipts: '"k3xz7q";sum="9c41e07a55d3b218"'
CommitRequest: {calls: 2}
DatabaseRef: {id: d1k3xz, name: bank}
GroupedAnswer: {status: 200, body: {transaction: *transaction, status: committing}}
GroupedCommit: {branches: [{branch: "1", participant: bank-a, vote: prepared}]}
HeartbeatReport: {held: []}
Holder: {transaction: , branch: , participant: }
LeaseRequest: {channel: , ttl: PT15S}
LockView: {name: "customer:7", holder: , token: , acquiredAt: , expiresAt: }
LockWaiterView: {holder: }
MemberRequest: {raftAddress: "127.0.0.1:8804", url: "http://127.0.0.1:8704"}
PollOrder: {id: 5f3a-17, instance: }
PollRequest: {timeout: }
PollResponse: {order: }
Problem:
  type: /concordat/problems/transaction-aborted
  title: The transaction was aborted
  status: 409
  detail: The transaction was aborted because its deadline had passed.
  transaction:
  reason: deadline-passed
ReportedTransaction: {timeout: PT5S, nodes: 3}
ResolveRequest: {reason: the entry is in the ledger}
SagaRequest: {name: , label: trip-4711, timeout: PT1H}
TicketView: {name: , locked: false, holders: [bank-a]}
TransactionView: {name: , status: committed, decision: commit, decidedAt: , completedAt: }
WaitsRequest: {waits: }
