openapi: 3.1.0
info:
  title: Concordat coordinator
  description: Two-phase commit coordinator for distributed transactions. Any node
    serves every request. Unknown fields and wrong types in requests are rejected;
    commit and abort are idempotent and always return the same result. A newer coordinator
    may add fields and enum values to its responses.
  version: "1"
servers:
- url: http://127.0.0.1:8700
  description: a single local node
security:
- token: []
- {}
paths:
  /v1/actions:
    get:
      tags:
      - Operators
      summary: "List the last 200 operator actions, newest first"
      description: "Needs no history. The criteria are those of /v1/history/actions.\
        \ result is done, unchanged, refused, failed or unknown. limit is 1 to 500\
        \ (default 50); after is the value of next from the previous page. Roles:\
        \ viewer, operator."
      operationId: recentActions
      parameters:
      - name: from
        in: query
        required: false
        schema:
          type: string
      - name: to
        in: query
        required: false
        schema:
          type: string
      - name: operator
        in: query
        required: false
        schema:
          type: string
      - name: action
        in: query
        required: false
        schema:
          type: string
      - name: transaction
        in: query
        required: false
        schema:
          type: string
      - name: limit
        in: query
        required: false
        schema:
          type: integer
          format: int32
      - name: after
        in: query
        required: false
        schema:
          type: string
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ActionPage"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cluster:
    get:
      tags:
      - Operators
      summary: Show the cluster as this node sees it
      description: "Roles: client, participant, viewer, operator."
      operationId: cluster
      responses:
        "200":
          description: "nodes, roles and positions in the log"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cluster/backup:
    get:
      tags:
      - Operators
      summary: Download a backup
      description: "A consistent copy of everything acknowledged before this request.\
        \ The file ends with its own digest, so a truncated file is rejected on restore.\
        \ Roles: operator."
      operationId: backup
      responses:
        "200":
          description: the backup
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cluster/leader:
    post:
      tags:
      - Operators
      summary: Transfer leadership to a voter
      description: "Roles: operator."
      operationId: transferLeadership
      parameters:
      - name: reason
        in: query
        required: false
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LeaderRequest"
        required: true
      responses:
        "200":
          description: the node is the leader
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cluster/members/{node}:
    put:
      tags:
      - Operators
      summary: "Add a node, promote a standby or demote a voter"
      description: "A new node catches up before it votes. Only one change runs at\
        \ a time; repeating the request resumes it. Roles: operator."
      operationId: seatMember
      parameters:
      - name: node
        in: path
        required: true
        schema:
          type: string
      - name: reason
        in: query
        required: false
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MemberRequest"
        required: true
      responses:
        "200":
          description: the member has the requested role
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    delete:
      tags:
      - Operators
      summary: Remove a node permanently
      description: "A leader transfers leadership first. The node id can never be\
        \ reused. Roles: operator."
      operationId: removeMember
      parameters:
      - name: node
        in: path
        required: true
        schema:
          type: string
      - name: reason
        in: query
        required: false
        schema:
          type: string
      responses:
        "200":
          description: the node is not a member
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cluster/rewind:
    post:
      tags:
      - Operators
      summary: Move log time back to the corrected clock
      description: "Has no effect unless log time is ahead. Forgotten transactions\
        \ stay forgotten, and fencing tokens do not fall. Roles: operator."
      operationId: rewindTime
      parameters:
      - name: reason
        in: query
        required: false
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RewindRequest"
        required: true
      responses:
        "200":
          description: log time is not ahead
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RewindView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cluster/snapshots:
    post:
      tags:
      - Operators
      summary: Write a snapshot on this node now
      description: "Roles: operator."
      operationId: takeSnapshot
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NoContent"
      responses:
        "200":
          description: the snapshot is durable
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SnapshotView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/commits:
    post:
      tags:
      - Transactions
      summary: Decide several transactions in one call
      description: "The transactions are independent. Each result has the status and\
        \ body that a single commit request with await: decision would return. With\
        \ the header Concordat-Await the request waits briefly for them. Every branch\
        \ must have its vote, unless requestVotes is true. The votes of held branches\
        \ are then requested together. A commit that still lacks a vote after 200\
        \ ms gets 503 votes-pending, and must be sent alone. Roles: client, operator."
      operationId: commits
      parameters:
      - name: Concordat-Origin
        in: header
        description: "The transaction's name and the service that began it, such as\
          \ \"Orders.place\";initiator=\"orders\". A malformed value is ignored"
        schema:
          type: string
      - name: Concordat-Await
        in: header
        description: "With the value completion, the request waits briefly until the\
          \ branches have committed"
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CommitsRequest"
        required: true
      responses:
        "200":
          description: "a result for each commit, in request order"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CommitsResponse"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cut-results:
    post:
      tags:
      - Cuts
      summary: Report the result of a snapshot or restore-point order
      description: "Roles: participant, operator."
      operationId: reportCut
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CutResult"
        required: true
      responses:
        "200":
          description: whether the snapshots are still needed
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Receipt"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cuts:
    post:
      tags:
      - Cuts
      summary: Take consistent snapshots of the participants' databases
      description: "The timeout is PT30S by default, and is reduced to PT5M, or PT1H\
        \ for operators. Only operators create restore points. Roles: client, operator."
      operationId: takeCut
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CutRequest"
        required: true
      responses:
        "200":
          description: the snapshots
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CutView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/cuts/{cut}:
    delete:
      tags:
      - Cuts
      summary: Release a reader's snapshots
      description: "Roles: client, operator."
      operationId: releaseCut
      parameters:
      - name: cut
        in: path
        required: true
        schema:
          type: string
      responses:
        "204":
          description: "released, or not known"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/deadlocks:
    get:
      tags:
      - Locks
      summary: List recent deadlocks
      description: "The last 100 that the current leader has broken since it started,\
        \ newest first. Roles: viewer, operator."
      operationId: deadlocks
      responses:
        "200":
          description: the deadlocks
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeadlocksView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/gates/{gate}:
    put:
      tags:
      - Cuts
      summary: Hold back commits while another cluster takes a cut
      description: "The gate opens when a commit has waited for 250 ms, or after 2\
        \ s. Roles: client, operator."
      operationId: closeGate
      parameters:
      - name: gate
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GateRequest"
        required: true
      responses:
        "200":
          description: "closed, and all earlier commits are visible"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GateView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    delete:
      tags:
      - Cuts
      summary: Open and validate a gate
      description: "After any other response than 204, the cut must not be used. Roles:\
        \ client, operator."
      operationId: openGate
      parameters:
      - name: gate
        in: path
        required: true
        schema:
          type: string
      - name: token
        in: query
        required: false
        schema:
          type: string
      responses:
        "204":
          description: no commit of the participants was decided since the gate closed
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/heartbeats:
    post:
      tags:
      - Transactions
      summary: "Send heartbeats, and report the transactions that an instance holds"
      description: "Send it to every node twice a second while there are transactions\
        \ older than a second. The leader aborts a transaction that holds something\
        \ and has had no heartbeat for its timeout. Roles: client, participant, operator."
      operationId: reportHeartbeats
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/HeartbeatReport"
        required: true
      responses:
        "200":
          description: the reported transactions that were aborted on request or for
            silence
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReportedAborts"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/history:
    get:
      tags:
      - History
      summary: "Search finished transactions, newest first"
      description: "All given criteria must match. from (inclusive) and to (exclusive)\
        \ are timestamps such as 2026-03-01T12:00:00Z and apply to the creation time;\
        \ reason is the abort reason; label ignores case. limit is 1 to 500 (default\
        \ 50); after is the value of next from the previous page. gaps lists the periods\
        \ for which transactions may be missing. Roles: client, viewer, operator."
      operationId: searchHistory
      parameters:
      - name: from
        in: query
        required: false
        schema:
          type: string
      - name: to
        in: query
        required: false
        schema:
          type: string
      - name: status
        in: query
        required: false
        schema:
          $ref: "#/components/schemas/TransactionStatus"
      - name: participant
        in: query
        required: false
        schema:
          type: string
      - name: name
        in: query
        required: false
        schema:
          type: string
      - name: label
        in: query
        required: false
        schema:
          type: string
      - name: reason
        in: query
        required: false
        schema:
          $ref: "#/components/schemas/AbortReason"
      - name: limit
        in: query
        required: false
        schema:
          type: integer
          format: int32
      - name: after
        in: query
        required: false
        schema:
          type: string
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/HistoryPage"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/history/actions:
    get:
      tags:
      - History
      summary: "Search operator actions, newest first"
      description: "All given criteria must match. from (inclusive) and to (exclusive)\
        \ are timestamps such as 2026-03-01T12:00:00Z and apply to the time of the\
        \ action; action is its kind, such as resolve or retry. limit is 1 to 500\
        \ (default 50); after is the value of next from the previous page. Roles:\
        \ viewer, operator."
      operationId: searchActions
      parameters:
      - name: from
        in: query
        required: false
        schema:
          type: string
      - name: to
        in: query
        required: false
        schema:
          type: string
      - name: operator
        in: query
        required: false
        schema:
          type: string
      - name: action
        in: query
        required: false
        schema:
          type: string
      - name: transaction
        in: query
        required: false
        schema:
          type: string
      - name: limit
        in: query
        required: false
        schema:
          type: integer
          format: int32
      - name: after
        in: query
        required: false
        schema:
          type: string
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ActionPage"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/history/{id}:
    get:
      tags:
      - History
      summary: "Show a finished transaction, even one that the coordinators no longer\
        \ retain"
      description: "A transaction is recorded within seconds of its completion, and\
        \ kept for concordat.history.keep. Roles: client, viewer, operator."
      operationId: getFinished
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: the transaction
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/HistoryView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/listeners:
    post:
      tags:
      - Transactions
      summary: Report or query whether after-commit listeners have run
      description: "A called service reports its finished calls, and the initiator\
        \ queries them for up to a second. No decision depends on it. Roles: client,\
        \ participant, operator."
      operationId: reportListeners
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ListenerReport"
        required: true
      responses:
        "200":
          description: "complete is true if there is nothing to wait for, or no leader"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ListenerProgress"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/lock:
    get:
      tags:
      - Locks
      summary: "Show a lock, named in the query"
      description: "Roles: client, participant, viewer, operator."
      operationId: getLockByQuery
      parameters:
      - name: name
        in: query
        required: true
        schema:
          type: string
      responses:
        "200":
          description: the lock
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    put:
      tags:
      - Locks
      summary: "Acquire or renew a timed lock, named in the query"
      description: "Roles: client, participant, operator."
      operationId: acquireLockByQuery
      parameters:
      - name: name
        in: query
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TimedLockRequest"
        required: true
      responses:
        "200":
          description: the lock with its fencing token
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    delete:
      tags:
      - Locks
      summary: "Release a timed lock, named in the query"
      description: "Roles: client, participant, operator."
      operationId: releaseLockByQuery
      parameters:
      - name: name
        in: query
        required: true
        schema:
          type: string
      - name: token
        in: query
        required: true
        schema:
          type: string
      - name: Concordat-Operator
        in: header
        description: "With the value true, a cluster without tokens records this request\
          \ as an operator's action"
        schema:
          type: string
      responses:
        "204":
          description: "released, or already free"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/locks:
    get:
      tags:
      - Locks
      summary: "List the locks that are held or waited for, by name"
      description: "limit is 1 to 500 (default 50); after is the value of next from\
        \ the previous page. Roles: viewer, operator."
      operationId: listLocks
      parameters:
      - name: limit
        in: query
        required: false
        schema:
          type: integer
          format: int32
      - name: after
        in: query
        required: false
        schema:
          type: string
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LocksView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/locks/{name}:
    get:
      tags:
      - Locks
      summary: Show a lock with its holder and its waiters
      description: "Roles: client, participant, viewer, operator."
      operationId: getLock
      parameters:
      - name: name
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: the lock
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    put:
      tags:
      - Locks
      summary: Acquire or renew a timed lock
      description: "The ttl starts at the grant or the renewal. With token, the request\
        \ only renews. Roles: client, participant, operator."
      operationId: acquireLock
      parameters:
      - name: name
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TimedLockRequest"
        required: true
      responses:
        "200":
          description: the lock with its fencing token
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    delete:
      tags:
      - Locks
      summary: Release a timed lock by its token
      description: "Roles: client, participant, operator."
      operationId: releaseLock
      parameters:
      - name: name
        in: path
        required: true
        schema:
          type: string
      - name: token
        in: query
        required: true
        schema:
          type: string
      - name: Concordat-Operator
        in: header
        description: "With the value true, a cluster without tokens records this request\
          \ as an operator's action"
        schema:
          type: string
      responses:
        "204":
          description: "released, or already free"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/outcomes:
    post:
      tags:
      - Participants
      summary: Query the outcomes of prepared branches
      description: "Returns commit, abort or pending, in request order. expired: true\
        \ durably aborts an unknown transaction. With causes=true, an abort also states\
        \ why the branch is cancelled. Roles: participant, operator."
      operationId: outcomes
      parameters:
      - name: causes
        in: query
        required: false
        schema:
          type: boolean
          default: false
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OutcomesRequest"
        required: true
      responses:
        "200":
          description: an outcome for each inquiry
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OutcomesResponse"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/participants:
    get:
      tags:
      - Participants
      summary: "List participants, their instances and their unacknowledged decisions"
      description: "Roles: participant, viewer, operator."
      operationId: participants
      responses:
        "200":
          description: all participants
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ParticipantsView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/participants/{name}/instances/{instance}:
    put:
      tags:
      - Participants
      summary: Register an instance or renew its lease
      description: "The default ttl is PT15S; renew it every PT5S. With a channel\
        \ the instance polls for its orders; without one it receives callbacks at\
        \ its url. Roles: participant, operator."
      operationId: register
      parameters:
      - name: name
        in: path
        required: true
        schema:
          type: string
      - name: instance
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LeaseRequest"
        required: true
      responses:
        "200":
          description: the lease
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LeaseView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    delete:
      tags:
      - Participants
      summary: Remove an instance
      description: "Roles: participant, operator."
      operationId: deregister
      parameters:
      - name: name
        in: path
        required: true
        schema:
          type: string
      - name: instance
        in: path
        required: true
        schema:
          type: string
      responses:
        "204":
          description: the instance is no longer registered
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/polls:
    post:
      tags:
      - Participants
      summary: Report results and wait for the next order
      description: "For instances that registered with a channel. The timeout is at\
        \ most PT10S; without one the request only reports results. Roles: participant,\
        \ operator."
      operationId: poll
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PollRequest"
        required: true
      responses:
        "200":
          description: "the next order, if there is one"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PollResponse"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/sagas:
    get:
      tags:
      - Transactions
      summary: List the active sagas that are not suspended
      description: "The 100 that have been running longest. The process of an old\
        \ one has probably died. Roles: viewer, operator."
      operationId: listRunningSagas
      responses:
        "200":
          description: "the sagas, longest first"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RunningSagas"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    post:
      tags:
      - Transactions
      summary: Begin a saga with a new id
      description: "A saga is a transaction whose steps are cancelled one at a time,\
        \ last first. The default timeout is PT60S, and the maximum is max-saga-lifetime.\
        \ Roles: client, operator."
      operationId: beginSaga
      parameters:
      - name: Concordat-Origin
        in: header
        description: "The transaction's name and the service that began it, such as\
          \ \"Orders.place\";initiator=\"orders\". A malformed value is ignored"
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SagaRequest"
      responses:
        "201":
          description: begun; Location is its URL
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/sagas/{id}:
    get:
      tags:
      - Transactions
      summary: Show whether an active saga is running or suspended
      description: "Roles: client, viewer, operator."
      operationId: getSaga
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: the saga's turn
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SagaView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    put:
      tags:
      - Transactions
      summary: Begin a saga with the given id
      description: "Idempotent: a repeated request changes neither the name nor the\
        \ deadline. Roles: client, operator."
      operationId: beginSagaWithId
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      - name: Concordat-Origin
        in: header
        description: "The transaction's name and the service that began it, such as\
          \ \"Orders.place\";initiator=\"orders\". A malformed value is ignored"
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SagaRequest"
      responses:
        "201":
          description: begun; Location is its URL
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        "200":
          description: already begun
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/sagas/{id}/cancel-turn:
    post:
      tags:
      - Transactions
      summary: "Undo the running turn of a saga, and leave the saga open"
      description: "Only for the saga's owner. Idempotent. Cancels the branches whose\
        \ ids begin with t, the turn's number and a dot, last first, and then suspends\
        \ the saga. Roles: client, operator."
      operationId: cancelTurn
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CancelTurnRequest"
        required: true
      responses:
        "200":
          description: "the turn is cancelled, or is being cancelled"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/sagas/{id}/resume:
    post:
      tags:
      - Transactions
      summary: Start the next turn of a suspended saga
      description: "Only for the saga's owner. Idempotent for a claim. Ends a running\
        \ turn that has exceeded its timeout: alone if it has declared heartbeats,\
        \ and otherwise by aborting the saga. Roles: client, operator."
      operationId: resumeSaga
      parameters:
      - name: Concordat-Heartbeat
        in: header
        description: The turn's heartbeat terms. It is cancelled once its heartbeats
          end
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ResumeRequest"
        required: true
      responses:
        "200":
          description: the claim has the turn
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/sagas/{id}/suspend:
    post:
      tags:
      - Transactions
      summary: "End a turn in a saga, and leave the saga open"
      description: "Only for the saga's owner. Idempotent: it has no effect once the\
        \ turn has ended. Roles: client, operator."
      operationId: suspendSaga
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SuspendRequest"
        required: true
      responses:
        "200":
          description: the turn has ended
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions:
    get:
      tags:
      - Transactions
      summary: "List transactions, newest first"
      description: "All given criteria must match. status may also be suspended, a\
        \ subset of active; label ignores case; olderThan is a duration (PT5M); limit\
        \ is 1 to 500 (default 50); after is the value of next from the previous page.\
        \ Roles: viewer, operator."
      operationId: list
      parameters:
      - name: status
        in: query
        required: false
        schema:
          $ref: "#/components/schemas/ListedStatus"
      - name: participant
        in: query
        required: false
        schema:
          type: string
      - name: name
        in: query
        required: false
        schema:
          type: string
      - name: label
        in: query
        required: false
        schema:
          type: string
      - name: olderThan
        in: query
        required: false
        schema:
          type: string
      - name: limit
        in: query
        required: false
        schema:
          type: integer
          format: int32
      - name: after
        in: query
        required: false
        schema:
          type: string
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Page"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    post:
      tags:
      - Transactions
      summary: Begin a transaction with a new id
      description: "The default timeout is PT60S, and the maximum is the cluster's\
        \ max-lifetime. A transaction that is not committed in time is aborted. Send\
        \ the context of the response as the header Concordat-Transaction with each\
        \ call to a service. Roles: client, operator."
      operationId: begin
      parameters:
      - name: Concordat-Origin
        in: header
        description: "The transaction's name and the service that began it, such as\
          \ \"Orders.place\";initiator=\"orders\". A malformed value is ignored"
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BeginRequest"
      responses:
        "201":
          description: begun; Location is its URL
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BegunView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}:
    get:
      tags:
      - Transactions
      summary: Show a transaction with its branches and its timeline
      description: "Roles: client, viewer, operator."
      operationId: get
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: the transaction
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/abort:
    post:
      tags:
      - Transactions
      summary: Decide to abort
      description: "Durable even for an unknown id: a later commit of that id is rejected.\
        \ It cannot undo a call that did not participate, such as one to a service\
        \ without the starter. Roles: client, operator."
      operationId: abort
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      - name: Concordat-Origin
        in: header
        description: "The transaction's name and the service that began it, such as\
          \ \"Orders.place\";initiator=\"orders\". A malformed value is ignored"
        schema:
          type: string
      - name: Concordat-Commit
        in: header
        description: "With the value ruled-out, the initiator states that no coordinator\
          \ has accepted a commit request. An id that is older than the cluster's\
          \ log needs it"
        schema:
          type: string
      - name: Concordat-Operator
        in: header
        description: "With the value true, a cluster without tokens records this request\
          \ as an operator's action"
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AbortRequest"
      responses:
        "200":
          description: "decided to abort, durably"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/branches:
    post:
      tags:
      - Transactions
      summary: "Enlist a branch, or add its vote"
      description: "If the branch has no vote, the coordinator requests it from the\
        \ participant at commit. A saga's step (kind: step) is enlisted before its\
        \ work, and is cancelled unless it has a vote. Roles: client, participant,\
        \ operator."
      operationId: enlist
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BranchRequest"
        required: true
      responses:
        "201":
          description: enlisted
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BranchView"
        "200":
          description: already enlisted; a vote may have been added
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BranchView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/branches/{branch}/resolve:
    post:
      tags:
      - Operators
      summary: Manually resolve a branch that can never acknowledge
      description: "Record the outcome that you found at the participant. A resolved\
        \ transaction is kept permanently. Roles: operator."
      operationId: resolve
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      - name: branch
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ResolveRequest"
        required: true
      responses:
        "200":
          description: the transaction
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/calls:
    post:
      tags:
      - Participants
      summary: Report a call with a ticket before responding to it
      description: "Sent by a service, not by its caller. Idempotent for a call id.\
        \ A report with a veto aborts the transaction, and gets 409. Roles: participant,\
        \ operator."
      operationId: reportCall
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CallReport"
        required: true
      responses:
        "204":
          description: "the call is counted, durably"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/commit:
    post:
      tags:
      - Transactions
      summary: Decide to commit
      description: "A caller that has sent the context with its calls gives their\
        \ number as calls. The transaction commits with exactly that many, or aborts.\
        \ Any given branches are added to those enlisted; with them, no earlier begin\
        \ or enlist request is needed. Idempotent: the same body always gets the same\
        \ response. Roles: client, operator."
      operationId: commit
      parameters:
      - name: Concordat-Receipts
        in: header
        description: "For each held branch, the sum of receipts that its vote must\
          \ have. With Prefer: receipts=required, a vote with a sum aborts if its\
          \ branch is missing here"
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - name: Concordat-Origin
        in: header
        description: "The transaction's name and the service that began it, such as\
          \ \"Orders.place\";initiator=\"orders\". A malformed value is ignored"
        schema:
          type: string
      - name: Concordat-Await
        in: header
        description: "With the value completion, the request waits briefly until the\
          \ branches have committed"
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CommitRequest"
      responses:
        "200":
          description: "decided to commit, durably: committed or committing"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/locks:
    put:
      tags:
      - Locks
      summary: Acquire locks until the transaction has finished
      description: "All or none, re-entrant, in order of arrival. Without wait, the\
        \ request does not queue. It begins an unknown transaction, even if the locks\
        \ are held. Roles: client, participant, operator."
      operationId: acquireTransactionLocks
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      - name: Concordat-Origin
        in: header
        description: "The transaction's name and the service that began it, such as\
          \ \"Orders.place\";initiator=\"orders\". A malformed value is ignored"
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TransactionLocksRequest"
        required: true
      responses:
        "200":
          description: the transaction holds all of these locks
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionLocksView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/retry:
    post:
      tags:
      - Operators
      summary: "Reset the back-off and deliver now, including hazards"
      description: "Roles: operator."
      operationId: retry
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NoContent"
      responses:
        "200":
          description: the transaction
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TransactionView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/ticket:
    post:
      tags:
      - Participants
      summary: Check the ticket of a call before handling it
      description: "Sent by a service, not by its caller. It stores nothing. Roles:\
        \ participant, operator."
      operationId: checkTicket
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TicketRequest"
        required: true
      responses:
        "200":
          description: "the transaction is active, and the ticket is its own"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TicketView"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/uncounted:
    post:
      tags:
      - Participants
      summary: Report the branches that a failed call with a ticket has left
      description: "Sent by a service, not by its caller. Once the transaction is\
        \ decided, those that the decision does not list get an abort order. It changes\
        \ no outcome, and may be repeated or omitted. It ignores receipts and veto.\
        \ Roles: participant, operator."
      operationId: reportUncounted
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CallReport"
        required: true
      responses:
        "204":
          description: "received, but not stored durably"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/unlisted:
    get:
      tags:
      - Transactions
      summary: List the branches that were rolled back because the commit omitted
        them
      description: "A branch appears once its participant has inquired about it. The\
        \ nodes keep the last 10,000 in memory, so an empty list proves nothing. Roles:\
        \ viewer, operator."
      operationId: unlisted
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: the known branches
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UnlistedList"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/transactions/{id}/waits:
    get:
      tags:
      - Locks
      summary: List the database locks for which a transaction waits
      description: "As its participants have reported them in the last second. A wait\
        \ is reported after 250 ms. Roles: client, viewer, operator."
      operationId: waits
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: the waits
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CurrentWaits"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/undecided:
    get:
      tags:
      - Transactions
      summary: "List transactions that are open or prepared, and have no decision"
      description: "Those that participants inquired about or reported at this node\
        \ in the last 30 seconds, oldest first, at most 500. Each node has its own\
        \ list. status is unknown, active or lost. Roles: viewer, operator."
      operationId: undecided
      responses:
        "200":
          description: the list of this node
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UndecidedList"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
    post:
      tags:
      - Transactions
      summary: Report the open transactions of an instance
      description: "Replaces the instance's previous report at this node. It is only\
        \ shown to operators, and not stored. Roles: client, participant, operator."
      operationId: reportOpen
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OpenReport"
        required: true
      responses:
        "204":
          description: received
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
  /v1/waits:
    post:
      tags:
      - Locks
      summary: Report the slow lock waits of one database
      description: "Repeat the report at least every 500 ms while there are waits.\
        \ Cancel the statements of the victims in the response. Roles: participant,\
        \ operator."
      operationId: reportWaits
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/WaitsRequest"
        required: true
      responses:
        "200":
          description: the deadlocks whose victims have a wait or hold in this report
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WaitsResponse"
        default:
          description: a problem; its type ends in the slug
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
components:
  schemas:
    AbortReason:
      type: string
      enum:
      - vote-refused
      - participant-unreachable
      - prepare-timeout
      - deadline-passed
      - requested
      - in-doubt-inquiry
      - deadlock
      examples:
      - vote-refused
    AbortRequest:
      type: object
      examples:
      - reason: the customer has cancelled
      properties:
        reason:
          type: string
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchRequest"
    ActionPage:
      type: object
      examples:
      - items:
        - id: 01KJMJ4M00VXZNTR5PDC2SC1VT
          at: 2026-03-01T12:00:00Z
          action: retry
          operator: alice
          transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          result: done
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/ActionView"
        next:
          type: string
      required:
      - items
    ActionResult:
      type: string
      enum:
      - done
      - unchanged
      - refused
      - failed
      - unknown
      examples:
      - done
    ActionView:
      type: object
      examples:
      - id: 01KJMJ4M00VXZNTR5PDC2SC1VT
        at: 2026-03-01T12:00:00Z
        action: retry
        operator: alice
        transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        result: done
      properties:
        id:
          type: string
        at:
          type: string
          format: date-time
        action:
          type: string
        operator:
          type: string
        transaction:
          type: string
        branch:
          type: string
        outcome:
          $ref: "#/components/schemas/VerifiedOutcome"
        subject:
          type: string
        reason:
          type: string
        result:
          $ref: "#/components/schemas/ActionResult"
        detail:
          type: string
      required:
      - action
      - at
      - id
      - result
    Await:
      type: string
      enum:
      - completion
      - decision
      examples:
      - completion
    BeginRequest:
      type: object
      examples:
      - name: transfer
        timeout: PT30S
        label: order-4711
      properties:
        name:
          type: string
        timeout:
          type: string
          format: duration
        label:
          type: string
    BegunView:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        name: transfer
        status: active
        createdAt: 2026-03-01T12:00:00Z
        deadline: 2026-03-01T12:00:00Z
        branches: []
        timeline:
        - at: 2026-03-01T12:00:00Z
          event: begun
        context: '"01KJMJ4M00VXZNTR5PDC2SC1VT";cluster="concordat";ticket="0123456789abcdef0123456789abcdef"'
      properties:
        transaction:
          type: string
        name:
          type: string
        initiator:
          type: string
          description: "The service that began the transaction, if it is known"
        status:
          $ref: "#/components/schemas/TransactionStatus"
        decision:
          $ref: "#/components/schemas/Decision"
        reason:
          $ref: "#/components/schemas/AbortReason"
        cause:
          type: string
          description: "What went wrong, in one sentence for people. Present with\
            \ reason"
        createdAt:
          type: string
          format: date-time
        deadline:
          type: string
          format: date-time
        decidedAt:
          type: string
          format: date-time
        completedAt:
          type: string
          format: date-time
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchView"
        timeline:
          type: array
          items:
            $ref: "#/components/schemas/TimelineEvent"
        summary:
          type: boolean
        trace:
          type: string
        saga:
          type: boolean
        label:
          type: string
        suspendedAt:
          type: string
          format: date-time
        abortedBy:
          type: string
        participants:
          type: array
          items:
            type: string
        context:
          type: string
          description: The value for the header Concordat-Transaction of each call.
            Keep it secret.
      required:
      - branches
      - context
      - createdAt
      - status
      - timeline
      - transaction
    BranchCall:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        branch: "1"
      properties:
        transaction:
          type: string
        branch:
          type: string
        traceparent:
          type: string
      required:
      - branch
      - transaction
    BranchKind:
      type: string
      enum:
      - step
      examples:
      - step
    BranchOutcome:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        branch: "1"
        outcome: commit
      properties:
        transaction:
          type: string
        branch:
          type: string
        outcome:
          $ref: "#/components/schemas/Outcome"
        forgottenBy:
          type: string
        resolved:
          type: boolean
        cause:
          $ref: "#/components/schemas/CancelCause"
      required:
      - branch
      - outcome
      - transaction
    BranchRequest:
      type: object
      examples:
      - branch: "1"
        participant: bank-a
        instance: i-7
      properties:
        branch:
          type: string
        participant:
          type: string
        vote:
          $ref: "#/components/schemas/ListedVote"
        callback:
          type: string
        instance:
          type: string
        kind:
          $ref: "#/components/schemas/BranchKind"
        name:
          type: string
      required:
      - branch
      - participant
    BranchResult:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        branch: "1"
        result: prepared
      properties:
        transaction:
          type: string
        branch:
          type: string
        result:
          $ref: "#/components/schemas/OrderResult"
        detail:
          type: string
      required:
      - branch
      - result
      - transaction
    BranchState:
      type: string
      enum:
      - enlisted
      - prepared
      - read-only
      - committed
      - aborted
      - hazard
      - resolved-by-operator
      examples:
      - enlisted
    BranchView:
      type: object
      examples:
      - branch: "1"
        participant: bank-a
        vote: prepared
        state: committed
        attempts: 1
      properties:
        branch:
          type: string
        participant:
          type: string
        vote:
          $ref: "#/components/schemas/Vote"
        state:
          $ref: "#/components/schemas/BranchState"
        attempts:
          type: integer
          format: int32
        lastError:
          type: string
        nextAttemptAt:
          type: string
          format: date-time
        acknowledgedAt:
          type: string
          format: date-time
        instance:
          type: string
        kind:
          $ref: "#/components/schemas/BranchKind"
        waitsFor:
          type: string
        name:
          type: string
        stepState:
          $ref: "#/components/schemas/StepState"
      required:
      - attempts
      - branch
      - participant
      - state
    CallReport:
      type: object
      examples:
      - ticket: 0123456789abcdef0123456789abcdef
        call: k3xz7q
        participant: bank-a
        branches:
        - branch: k3xz7q
          participant: bank-a
          instance: i-7
        receipts: '"k3xz7q";sum="9c41e07a55d3b218"'
      properties:
        ticket:
          type: string
        call:
          type: string
        participant:
          type: string
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchRequest"
        receipts:
          type: string
        veto:
          type: string
      required:
      - call
      - participant
      - ticket
    CancelCause:
      type: object
      examples:
      - kind: rejected
      properties:
        kind:
          $ref: "#/components/schemas/CancelKind"
        text:
          type: string
      required:
      - kind
    CancelKind:
      type: string
      enum:
      - rejected
      - expired
      - operator
      - failed
      - turn-failed
      - step-failed
      examples:
      - rejected
    CancelTurnRequest:
      type: object
      examples:
      - turn: 1
        claim: request-42
      properties:
        turn:
          type: integer
          format: int32
        claim:
          type: string
        reason:
          type: string
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchRequest"
      required:
      - claim
      - turn
    CircuitState:
      type: string
      enum:
      - closed
      - open
      examples:
      - closed
    ClosedPeriodView:
      type: object
      examples:
      - from: 2026-03-01T12:00:00Z
        until: 2026-03-01T12:00:00Z
      properties:
        from:
          type: string
          format: date-time
        until:
          type: string
          format: date-time
      required:
      - from
      - until
    ClusterView:
      type: object
      examples:
      - node: n1
        term: 1
        members:
        - node: n1
          role: leader
          up: true
        failureTolerance: 1
        log:
          lastIndex: 1
          commitIndex: 1
          appliedIndex: 1
          snapshotIndex: 1
        cluster: concordat
      properties:
        node:
          type: string
        leader:
          type: string
        term:
          type: integer
          format: int64
        members:
          type: array
          items:
            $ref: "#/components/schemas/MemberView"
        failureTolerance:
          type: integer
          format: int32
        log:
          $ref: "#/components/schemas/LogView"
        lostUntil:
          type: string
          format: date-time
        logStartedAt:
          type: string
          format: date-time
        cluster:
          type: string
      required:
      - cluster
      - failureTolerance
      - log
      - members
      - node
      - term
    CommitRequest:
      type: object
      examples:
      - calls: 2
      properties:
        calls:
          type: integer
          format: int32
          description: The number of calls that participated and succeeded. A repeated
            call counts once
        timeout:
          type: string
          format: duration
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchRequest"
        await:
          $ref: "#/components/schemas/Await"
    CommitsRequest:
      type: object
      examples:
      - commits:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          branches:
          - branch: "1"
            participant: bank-a
            vote: prepared
      properties:
        commits:
          type: array
          items:
            $ref: "#/components/schemas/GroupedCommit"
        requestVotes:
          type: boolean
      required:
      - commits
    CommitsResponse:
      type: object
      examples:
      - answers:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          status: 200
          body:
            transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
            status: committing
      properties:
        answers:
          type: array
          items:
            $ref: "#/components/schemas/GroupedAnswer"
      required:
      - answers
    CurrentWait:
      type: object
      examples:
      - participant: bank-a
      properties:
        participant:
          type: string
        tables:
          type: string
        holder:
          type: string
      required:
      - participant
    CurrentWaits:
      type: object
      examples:
      - items:
        - participant: bank-a
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/CurrentWait"
      required:
      - items
    CutOrder:
      type: object
      examples:
      - id: c-17
        readers:
        - bank-a
        timeout: PT10S
      properties:
        id:
          type: string
        readers:
          type: array
          items:
            type: string
        timeout:
          type: string
          format: duration
        restorePoint:
          type: string
      required:
      - id
      - readers
      - timeout
    CutRequest:
      type: object
      examples:
      - participants:
        - bank-a
      properties:
        participants:
          type: array
          items:
            type: string
        timeout:
          type: string
          format: duration
        pin:
          $ref: "#/components/schemas/Pin"
        gates:
          type: array
          items:
            $ref: "#/components/schemas/GateView"
        restorePoint:
          type: string
      required:
      - participants
    CutResult:
      type: object
      examples:
      - id: c-17
        participant: bank-a
        snapshots:
        - participant: bank-a
          database: d1k3xz
          handle: 00000003-0000001B-1
        clusters:
        - concordat
      properties:
        id:
          type: string
        participant:
          type: string
        snapshots:
          type: array
          items:
            $ref: "#/components/schemas/DatabaseSnapshot"
        clusters:
          type: array
          items:
            type: string
        error:
          type: string
      required:
      - clusters
      - id
      - participant
      - snapshots
    CutView:
      type: object
      examples:
      - cut: c-17
        participants:
        - bank-a
        snapshots:
        - participant: bank-a
          database: d1k3xz
          handle: 00000003-0000001B-1
        timeout: PT10S
      properties:
        cut:
          type: string
        participants:
          type: array
          items:
            type: string
        snapshots:
          type: array
          items:
            $ref: "#/components/schemas/DatabaseSnapshot"
        timeout:
          type: string
          format: duration
        restorePoint:
          type: string
      required:
      - cut
      - participants
      - snapshots
      - timeout
    DatabaseRef:
      type: object
      examples:
      - id: d1k3xz
        name: bank
      properties:
        id:
          type: string
        name:
          type: string
      required:
      - id
      - name
    DatabaseSnapshot:
      type: object
      examples:
      - participant: bank-a
        database: d1k3xz
        handle: 00000003-0000001B-1
      properties:
        participant:
          type: string
        database:
          type: string
        handle:
          type: string
        name:
          type: string
        export:
          type: string
        instance:
          type: string
      required:
      - database
      - handle
      - participant
    DeadlockView:
      type: object
      examples:
      - victim: 01KJMJ4M00VXZNTR5PDC2SC1VT
        cycle: "01KJMJ4M00VXZNTR5PDC2SC1VT waits for 01KJMJ4M00Q8B6H2N4R7T9W3YZ, which\
          \ waits for it"
        at: 2026-03-01T12:00:00Z
      properties:
        victim:
          type: string
        cycle:
          type: string
        at:
          type: string
          format: date-time
      required:
      - at
      - cycle
      - victim
    DeadlocksView:
      type: object
      examples:
      - items:
        - victim: 01KJMJ4M00VXZNTR5PDC2SC1VT
          cycle: "01KJMJ4M00VXZNTR5PDC2SC1VT waits for 01KJMJ4M00Q8B6H2N4R7T9W3YZ,\
            \ which waits for it"
          at: 2026-03-01T12:00:00Z
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/DeadlockView"
      required:
      - items
    Decision:
      type: string
      enum:
      - commit
      - abort
      examples:
      - commit
    EventKind:
      type: string
      enum:
      - begun
      - branch-enlisted
      - branch-voted
      - call-reported
      - suspended
      - resumed
      - turn-cancelled
      - commit-decided
      - abort-decided
      - branch-acknowledged
      - branch-hazard
      - retry-requested
      - branch-resolved
      - completed
      examples:
      - begun
    GapView:
      type: object
      examples:
      - from: 2026-03-01T12:00:00Z
        to: 2026-03-01T12:00:00Z
      properties:
        from:
          type: string
          format: date-time
        to:
          type: string
          format: date-time
      required:
      - from
      - to
    GateRequest:
      type: object
      examples:
      - participants:
        - bank-a
      properties:
        participants:
          type: array
          items:
            type: string
      required:
      - participants
    GateView:
      type: object
      examples:
      - cluster: concordat
        participants:
        - bank-a
      properties:
        cluster:
          type: string
        participants:
          type: array
          items:
            type: string
        token:
          type: string
      required:
      - cluster
      - participants
    GroupedAnswer:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        status: 200
        body:
          transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          status: committing
      properties:
        transaction:
          type: string
        status:
          type: integer
          format: int32
        body: {}
      required:
      - body
      - status
      - transaction
    GroupedCommit:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        branches:
        - branch: "1"
          participant: bank-a
          vote: prepared
      properties:
        transaction:
          type: string
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchRequest"
        traceparent:
          type: string
        receipts:
          type: string
      required:
      - branches
      - transaction
    HeartbeatReport:
      type: object
      examples:
      - running:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          timeout: PT5S
          nodes: 3
        held: []
      properties:
        running:
          type: array
          items:
            $ref: "#/components/schemas/ReportedTransaction"
        held:
          type: array
          items:
            $ref: "#/components/schemas/ReportedTransaction"
      required:
      - held
      - running
    HistoryPage:
      type: object
      examples:
      - items:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          status: active
          createdAt: 2026-03-01T12:00:00Z
          branches:
          - branch: "1"
            participant: bank-a
            vote: prepared
            state: committed
            attempts: 1
          timeline:
          - at: 2026-03-01T12:00:00Z
            event: begun
          recordedAt: 2026-03-01T12:00:00Z
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/HistoryView"
        next:
          type: string
        gaps:
          type: array
          items:
            $ref: "#/components/schemas/GapView"
      required:
      - items
    HistoryView:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        status: active
        createdAt: 2026-03-01T12:00:00Z
        branches:
        - branch: "1"
          participant: bank-a
          vote: prepared
          state: committed
          attempts: 1
        timeline:
        - at: 2026-03-01T12:00:00Z
          event: begun
        recordedAt: 2026-03-01T12:00:00Z
      properties:
        transaction:
          type: string
        name:
          type: string
        initiator:
          type: string
          description: "The service that began the transaction, if it is known"
        status:
          $ref: "#/components/schemas/TransactionStatus"
        decision:
          $ref: "#/components/schemas/Decision"
        reason:
          $ref: "#/components/schemas/AbortReason"
        cause:
          type: string
          description: "What went wrong, in one sentence for people. Present with\
            \ reason"
        createdAt:
          type: string
          format: date-time
        deadline:
          type: string
          format: date-time
        decidedAt:
          type: string
          format: date-time
        completedAt:
          type: string
          format: date-time
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchView"
        timeline:
          type: array
          items:
            $ref: "#/components/schemas/TimelineEvent"
        summary:
          type: boolean
        trace:
          type: string
        saga:
          type: boolean
        label:
          type: string
        suspendedAt:
          type: string
          format: date-time
        abortedBy:
          type: string
        participants:
          type: array
          items:
            type: string
        recordedAt:
          type: string
          format: date-time
      required:
      - branches
      - createdAt
      - recordedAt
      - status
      - timeline
      - transaction
    Hold:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        server: "7301948264017"
        pid: 1
      properties:
        transaction:
          type: string
        server:
          type: string
        pid:
          type: integer
          format: int32
      required:
      - pid
      - server
      - transaction
    Holder:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        branch: "1"
        participant: bank-a
      properties:
        transaction:
          type: string
        branch:
          type: string
        participant:
          type: string
        server:
          type: string
        pid:
          type: integer
          format: int32
    Inquiry:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        branch: "1"
      properties:
        transaction:
          type: string
        branch:
          type: string
        expired:
          type: boolean
        participant:
          type: string
      required:
      - branch
      - transaction
    InstanceView:
      type: object
      examples:
      - instance: i-7
        url: http://127.0.0.1:8081
        up: true
        expiresAt: 2026-03-01T12:00:00Z
      properties:
        instance:
          type: string
        url:
          type: string
        up:
          type: boolean
        expiresAt:
          type: string
          format: date-time
        channel:
          type: string
      required:
      - expiresAt
      - instance
      - up
      - url
    LeaderRequest:
      type: object
      examples:
      - node: n1
      properties:
        node:
          type: string
      required:
      - node
    LeaseRequest:
      type: object
      examples:
      - ttl: PT15S
        channel: i-7
      properties:
        url:
          type: string
        ttl:
          type: string
          format: duration
        channel:
          type: string
        databases:
          type: array
          items:
            $ref: "#/components/schemas/DatabaseRef"
    LeaseView:
      type: object
      examples:
      - participant: bank-a
        instance: i-7
        url: http://127.0.0.1:8081
        expiresAt: 2026-03-01T12:00:00Z
      properties:
        participant:
          type: string
        instance:
          type: string
        url:
          type: string
        expiresAt:
          type: string
          format: date-time
        cluster:
          type: string
        closedFor:
          type: string
        leader:
          type: string
        channel:
          type: string
      required:
      - expiresAt
      - instance
      - participant
      - url
    ListedStatus:
      type: string
      enum:
      - active
      - committing
      - committed
      - aborting
      - aborted
      - suspended
      examples:
      - active
    ListedVote:
      type: string
      enum:
      - prepared
      - read-only
      examples:
      - prepared
    ListenerProgress:
      type: object
      examples:
      - complete: true
      properties:
        complete:
          type: boolean
      required:
      - complete
    ListenerReport:
      type: object
      examples:
      - finished:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          branch: "1"
        awaited:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          branch: "1"
      properties:
        finished:
          type: array
          items:
            $ref: "#/components/schemas/ListeningCall"
        awaited:
          type: array
          items:
            $ref: "#/components/schemas/ListeningCall"
      required:
      - awaited
      - finished
    ListeningCall:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        branch: "1"
      properties:
        transaction:
          type: string
        branch:
          type: string
      required:
      - branch
      - transaction
    LockView:
      type: object
      examples:
      - name: customer:7
        holder: nightly-report
        token: 1
        acquiredAt: 2026-03-01T12:00:00Z
        expiresAt: 2026-03-01T12:00:00Z
      properties:
        name:
          type: string
        holder:
          type: string
        transaction:
          type: string
        owner:
          type: string
        token:
          type: integer
          format: int64
        acquiredAt:
          type: string
          format: date-time
        expiresAt:
          type: string
          format: date-time
        waiters:
          type: array
          items:
            $ref: "#/components/schemas/LockWaiterView"
      required:
      - name
    LockWaiterView:
      type: object
      examples:
      - holder: nightly-report
        since: 2026-03-01T12:00:00Z
        until: 2026-03-01T12:00:00Z
      properties:
        holder:
          type: string
        transaction:
          type: string
        since:
          type: string
          format: date-time
        until:
          type: string
          format: date-time
      required:
      - since
      - until
    LocksView:
      type: object
      examples:
      - items:
        - name: customer:7
          holder: nightly-report
          token: 1
          acquiredAt: 2026-03-01T12:00:00Z
          expiresAt: 2026-03-01T12:00:00Z
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/LockView"
        next:
          type: string
      required:
      - items
    LogView:
      type: object
      examples:
      - lastIndex: 1
        commitIndex: 1
        appliedIndex: 1
        snapshotIndex: 1
      properties:
        lastIndex:
          type: integer
          format: int64
        commitIndex:
          type: integer
          format: int64
        appliedIndex:
          type: integer
          format: int64
        snapshotIndex:
          type: integer
          format: int64
      required:
      - appliedIndex
      - commitIndex
      - lastIndex
      - snapshotIndex
    MemberRequest:
      type: object
      examples:
      - raftAddress: 127.0.0.1:8804
        url: http://127.0.0.1:8704
        role: voter
      properties:
        raftAddress:
          type: string
        url:
          type: string
        role:
          $ref: "#/components/schemas/SeatRole"
      required:
      - raftAddress
      - role
      - url
    MemberRole:
      type: string
      enum:
      - leader
      - follower
      - standby
      examples:
      - leader
    MemberView:
      type: object
      examples:
      - node: n1
        role: leader
        up: true
      properties:
        node:
          type: string
        role:
          $ref: "#/components/schemas/MemberRole"
        up:
          type: boolean
        silentSince:
          type: string
          format: date-time
        url:
          type: string
        matchIndex:
          type: integer
          format: int64
        lastContactAt:
          type: string
          format: date-time
        build:
          type: string
      required:
      - node
      - role
      - up
    NoContent:
      examples:
      - {}
    OpenReport:
      type: object
      examples:
      - participant: bank-a
        instance: i-7
        transactions:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          holders:
          - bank-a/i-7
      properties:
        participant:
          type: string
        instance:
          type: string
        transactions:
          type: array
          items:
            $ref: "#/components/schemas/OpenTransaction"
      required:
      - instance
      - participant
      - transactions
    OpenTransaction:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        holders:
        - bank-a/i-7
      properties:
        transaction:
          type: string
        initiator:
          type: string
        name:
          type: string
        holders:
          type: array
          items:
            type: string
        label:
          type: string
      required:
      - holders
      - transaction
    OrderAction:
      type: string
      enum:
      - prepare
      - commit
      - abort
      - snapshot
      - restore-point
      - release
      examples:
      - prepare
    OrderResult:
      type: string
      enum:
      - prepared
      - read-only
      - refused
      - done
      - retry
      - hazard
      examples:
      - prepared
    Outcome:
      type: string
      enum:
      - commit
      - abort
      - pending
      examples:
      - commit
    OutcomesRequest:
      type: object
      examples:
      - inquiries:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          branch: "1"
      properties:
        inquiries:
          type: array
          items:
            $ref: "#/components/schemas/Inquiry"
      required:
      - inquiries
    OutcomesResponse:
      type: object
      examples:
      - outcomes:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          branch: "1"
          outcome: commit
      properties:
        outcomes:
          type: array
          items:
            $ref: "#/components/schemas/BranchOutcome"
      required:
      - outcomes
    Page:
      type: object
      examples:
      - items:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          name: transfer
          status: committed
          decision: commit
          createdAt: 2026-03-01T12:00:00Z
          decidedAt: 2026-03-01T12:00:00Z
          completedAt: 2026-03-01T12:00:00Z
          branches:
          - branch: "1"
            participant: bank-a
            vote: prepared
            state: committed
            attempts: 1
          timeline:
          - at: 2026-03-01T12:00:00Z
            event: begun
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/TransactionView"
        next:
          type: string
      required:
      - items
    ParticipantView:
      type: object
      examples:
      - participant: bank-a
        instances:
        - instance: i-7
          url: http://127.0.0.1:8081
          up: true
          expiresAt: 2026-03-01T12:00:00Z
        inDoubt: 1
        circuit: closed
      properties:
        participant:
          type: string
        instances:
          type: array
          items:
            $ref: "#/components/schemas/InstanceView"
        inDoubt:
          type: integer
          format: int32
        circuit:
          $ref: "#/components/schemas/CircuitState"
      required:
      - circuit
      - inDoubt
      - instances
      - participant
    ParticipantsView:
      type: object
      examples:
      - participants:
        - participant: bank-a
          instances:
          - instance: i-7
            url: http://127.0.0.1:8081
            up: true
            expiresAt: 2026-03-01T12:00:00Z
          inDoubt: 1
          circuit: closed
      properties:
        participants:
          type: array
          items:
            $ref: "#/components/schemas/ParticipantView"
      required:
      - participants
    Pin:
      type: object
      examples:
      - participant: bank-a
        channel: i-7
      properties:
        participant:
          type: string
        channel:
          type: string
      required:
      - channel
      - participant
    PollOrder:
      type: object
      examples:
      - id: 5f3a-17
        action: prepare
        coordinator: concordat
        branches:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          branch: "1"
        instance: i-7
      properties:
        id:
          type: string
        action:
          $ref: "#/components/schemas/OrderAction"
        coordinator:
          type: string
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchCall"
        instance:
          type: string
        cut:
          $ref: "#/components/schemas/CutOrder"
      required:
      - action
      - branches
      - coordinator
      - id
    PollRequest:
      type: object
      examples:
      - participant: bank-a
        channel: i-7
        slot: 1
        timeout: PT10S
      properties:
        participant:
          type: string
        channel:
          type: string
        slot:
          type: integer
          format: int32
        timeout:
          type: string
          format: duration
        order:
          type: string
        results:
          type: array
          items:
            $ref: "#/components/schemas/BranchResult"
        idle:
          type: boolean
      required:
      - channel
      - participant
      - slot
    PollResponse:
      type: object
      examples:
      - order:
          id: 5f3a-17
          action: prepare
          coordinator: concordat
          branches:
          - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
            branch: "1"
          instance: i-7
      properties:
        order:
          $ref: "#/components/schemas/PollOrder"
    Problem:
      type: object
      description: "RFC 9457. The type is /concordat/problems/ and one of invalid-request\
        \ (400), id-from-the-future (400), unauthenticated (401), forbidden (403),\
        \ invalid-ticket (403), url-not-allowed (403), foreign-origin (403), not-found\
        \ (404), transaction-unknown (404), branch-unknown (404), lock-not-held (404),\
        \ history-off (404), method-not-allowed (405), not-acceptable (406), transaction-aborted\
        \ (409), transaction-committed (409), transaction-decided (409), branch-conflict\
        \ (409), saga-conflict (409), turn-cancelled (409), membership-conflict (409),\
        \ database-conflict (409), not-resolvable (409), lock-held (409), lock-lost\
        \ (409), outcome-forgotten (410), too-large (413), unsupported-media-type\
        \ (415), foreign-host (421), rate-limited (429), internal-error (500), unavailable\
        \ (503), low-disk-space (503), overloaded (503), votes-pending (503), cut-unavailable\
        \ (503), history-unavailable (503), outcome-unknown (504). This node explains\
        \ it there."
      examples:
      - type: /concordat/problems/transaction-aborted
        title: The transaction was aborted
        status: 409
        detail: The transaction was aborted because its deadline had passed.
        transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        reason: deadline-passed
      properties:
        type:
          type: string
          format: uri-reference
        title:
          type: string
        status:
          type: integer
          format: int32
        detail:
          type: string
          description: what happened and what to do next
        transaction:
          type: string
          description: present if the error concerns one
        reason:
          $ref: "#/components/schemas/AbortReason"
          description: with transaction-aborted
        history:
          type: string
          description: "with outcome-forgotten, where a history is kept: the path\
            \ of the transaction there"
      required:
      - detail
      - status
      - title
      - type
    Receipt:
      type: object
      examples:
      - needed: true
      properties:
        needed:
          type: boolean
      required:
      - needed
    ReportedAborts:
      type: object
      examples:
      - aborted:
        - 01KJMJ4M00VXZNTR5PDC2SC1VT
        silent:
        - 01KJMJ4M00VXZNTR5PDC2SC1VT
      properties:
        aborted:
          type: array
          items:
            type: string
        silent:
          type: array
          items:
            type: string
      required:
      - aborted
      - silent
    ReportedTransaction:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        timeout: PT5S
        nodes: 3
      properties:
        transaction:
          type: string
        timeout:
          type: string
          format: duration
        nodes:
          type: integer
          format: int32
        initiator:
          type: string
        name:
          type: string
      required:
      - nodes
      - timeout
      - transaction
    ResolveRequest:
      type: object
      examples:
      - outcome: committed
        reason: the entry is in the ledger
      properties:
        outcome:
          $ref: "#/components/schemas/VerifiedOutcome"
        reason:
          type: string
      required:
      - outcome
      - reason
    ResumeRequest:
      type: object
      examples:
      - turn: 1
        claim: request-42
        timeout: PT10S
      properties:
        turn:
          type: integer
          format: int32
        claim:
          type: string
        timeout:
          type: string
          format: duration
      required:
      - claim
      - timeout
      - turn
    RewindRequest:
      type: object
      examples:
      - now: 2026-03-01T12:00:00Z
        wrongFor: PT10S
      properties:
        now:
          type: string
          format: date-time
        wrongFor:
          type: string
          format: duration
        margin:
          type: string
          format: duration
      required:
      - now
      - wrongFor
    RewindView:
      type: object
      examples:
      - logTime: 2026-03-01T12:00:00Z
        closed:
        - from: 2026-03-01T12:00:00Z
          until: 2026-03-01T12:00:00Z
      properties:
        logTime:
          type: string
          format: date-time
        closed:
          type: array
          items:
            $ref: "#/components/schemas/ClosedPeriodView"
      required:
      - closed
      - logTime
    RunningSagas:
      type: object
      examples:
      - items:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          state: running
          turn: 1
          since: 2026-03-01T12:00:00Z
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/SagaView"
      required:
      - items
    SagaRequest:
      type: object
      examples:
      - name: transfer
        timeout: PT1H
        label: trip-4711
      properties:
        name:
          type: string
        timeout:
          type: string
          format: duration
        label:
          type: string
    SagaState:
      type: string
      enum:
      - running
      - cancelling
      - suspended
      examples:
      - running
    SagaView:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        state: running
        turn: 1
        since: 2026-03-01T12:00:00Z
      properties:
        transaction:
          type: string
        name:
          type: string
        state:
          $ref: "#/components/schemas/SagaState"
        turn:
          type: integer
          format: int32
        since:
          type: string
          format: date-time
        expiresAt:
          type: string
          format: date-time
        lastCancelled:
          type: integer
          format: int32
      required:
      - since
      - state
      - transaction
      - turn
    SeatRole:
      type: string
      enum:
      - voter
      - standby
      examples:
      - voter
    SnapshotView:
      type: object
      examples:
      - snapshotIndex: 1
      properties:
        snapshotIndex:
          type: integer
          format: int64
      required:
      - snapshotIndex
    StepState:
      type: string
      enum:
      - started
      - done
      - failed
      - confirming
      - confirmed
      - cancelling
      - cancelled
      - hazard
      - resolved-by-operator
      examples:
      - started
    SuspendRequest:
      type: object
      examples:
      - turn: 1
      properties:
        turn:
          type: integer
          format: int32
        claim:
          type: string
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchRequest"
      required:
      - turn
    TicketRequest:
      type: object
      examples:
      - ticket: 0123456789abcdef0123456789abcdef
      properties:
        ticket:
          type: string
      required:
      - ticket
    TicketView:
      type: object
      examples:
      - name: transfer
        timeLeft: PT10S
        locked: false
        holders:
        - bank-a
      properties:
        name:
          type: string
        timeLeft:
          type: string
          format: duration
        locked:
          type: boolean
        holders:
          type: array
          items:
            type: string
      required:
      - holders
      - locked
      - timeLeft
    TimedLockRequest:
      type: object
      examples:
      - holder: nightly-report
        ttl: PT10S
      properties:
        holder:
          type: string
        ttl:
          type: string
          format: duration
        token:
          type: integer
          format: int64
        wait:
          type: string
          format: duration
      required:
      - holder
      - ttl
    TimelineEvent:
      type: object
      examples:
      - at: 2026-03-01T12:00:00Z
        event: begun
      properties:
        at:
          type: string
          format: date-time
        event:
          $ref: "#/components/schemas/EventKind"
        detail:
          type: string
      required:
      - at
      - event
    TransactionLocksRequest:
      type: object
      examples:
      - names:
        - customer:7
      properties:
        names:
          type: array
          items:
            type: string
        wait:
          type: string
          format: duration
        timeout:
          type: string
          format: duration
        name:
          type: string
        participant:
          type: string
      required:
      - names
    TransactionLocksView:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        deadline: 2026-03-01T12:00:00Z
        locks:
        - name: customer:7
          holder: nightly-report
          token: 1
          acquiredAt: 2026-03-01T12:00:00Z
          expiresAt: 2026-03-01T12:00:00Z
      properties:
        transaction:
          type: string
        deadline:
          type: string
          format: date-time
        locks:
          type: array
          items:
            $ref: "#/components/schemas/LockView"
      required:
      - deadline
      - locks
      - transaction
    TransactionStatus:
      type: string
      enum:
      - active
      - committing
      - committed
      - aborting
      - aborted
      examples:
      - active
    TransactionView:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        name: transfer
        status: committed
        decision: commit
        createdAt: 2026-03-01T12:00:00Z
        decidedAt: 2026-03-01T12:00:00Z
        completedAt: 2026-03-01T12:00:00Z
        branches:
        - branch: "1"
          participant: bank-a
          vote: prepared
          state: committed
          attempts: 1
        timeline:
        - at: 2026-03-01T12:00:00Z
          event: begun
      properties:
        transaction:
          type: string
        name:
          type: string
        initiator:
          type: string
          description: "The service that began the transaction, if it is known"
        status:
          $ref: "#/components/schemas/TransactionStatus"
        decision:
          $ref: "#/components/schemas/Decision"
        reason:
          $ref: "#/components/schemas/AbortReason"
        cause:
          type: string
          description: "What went wrong, in one sentence for people. Present with\
            \ reason"
        createdAt:
          type: string
          format: date-time
        deadline:
          type: string
          format: date-time
        decidedAt:
          type: string
          format: date-time
        completedAt:
          type: string
          format: date-time
        branches:
          type: array
          items:
            $ref: "#/components/schemas/BranchView"
        timeline:
          type: array
          items:
            $ref: "#/components/schemas/TimelineEvent"
        summary:
          type: boolean
        trace:
          type: string
        saga:
          type: boolean
        label:
          type: string
        suspendedAt:
          type: string
          format: date-time
        abortedBy:
          type: string
        participants:
          type: array
          items:
            type: string
      required:
      - branches
      - createdAt
      - status
      - timeline
      - transaction
    UndecidedBranch:
      type: object
      examples:
      - branch: "1"
      properties:
        branch:
          type: string
        participant:
          type: string
      required:
      - branch
    UndecidedList:
      type: object
      examples:
      - transactions: 1
        branches: 1
        items:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          status: active
          createdAt: 2026-03-01T12:00:00Z
          branches:
          - branch: "1"
          holders:
          - bank-a/i-7
      properties:
        transactions:
          type: integer
          format: int32
        branches:
          type: integer
          format: int32
        items:
          type: array
          items:
            $ref: "#/components/schemas/UndecidedTransaction"
      required:
      - branches
      - items
      - transactions
    UndecidedStatus:
      type: string
      enum:
      - active
      - unknown
      - lost
      examples:
      - active
    UndecidedTransaction:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        status: active
        createdAt: 2026-03-01T12:00:00Z
        branches:
        - branch: "1"
        holders:
        - bank-a/i-7
      properties:
        transaction:
          type: string
        status:
          $ref: "#/components/schemas/UndecidedStatus"
        createdAt:
          type: string
          format: date-time
        branches:
          type: array
          items:
            $ref: "#/components/schemas/UndecidedBranch"
        initiator:
          type: string
        name:
          type: string
        holders:
          type: array
          items:
            type: string
        label:
          type: string
      required:
      - branches
      - createdAt
      - holders
      - status
      - transaction
    UnlistedBranch:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        branch: "1"
      properties:
        transaction:
          type: string
        branch:
          type: string
        participant:
          type: string
      required:
      - branch
      - transaction
    UnlistedList:
      type: object
      examples:
      - items:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          branch: "1"
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/UnlistedBranch"
      required:
      - items
    VerifiedOutcome:
      type: string
      enum:
      - committed
      - aborted
      examples:
      - committed
    Vote:
      type: string
      enum:
      - prepared
      - read-only
      - refused
      examples:
      - prepared
    Wait:
      type: object
      examples:
      - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
        wait: w-1
        holder:
          transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          branch: "1"
          participant: bank-a
      properties:
        transaction:
          type: string
        branch:
          type: string
        wait:
          type: string
        holder:
          $ref: "#/components/schemas/Holder"
        cluster:
          type: string
        tables:
          type: string
      required:
      - holder
      - transaction
      - wait
    WaitsRequest:
      type: object
      examples:
      - participant: bank-a
        instance: i-7
        waits:
        - transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
          wait: w-1
          holder:
            transaction: 01KJMJ4M00VXZNTR5PDC2SC1VT
            branch: "1"
            participant: bank-a
      properties:
        participant:
          type: string
        instance:
          type: string
        waits:
          type: array
          items:
            $ref: "#/components/schemas/Wait"
        holds:
          type: array
          items:
            $ref: "#/components/schemas/Hold"
        after:
          type: string
      required:
      - instance
      - participant
    WaitsResponse:
      type: object
      examples:
      - aborted:
        - 01KJMJ4M00VXZNTR5PDC2SC1VT
        deadlocks:
        - victim: 01KJMJ4M00VXZNTR5PDC2SC1VT
          cycle: "01KJMJ4M00VXZNTR5PDC2SC1VT waits for 01KJMJ4M00Q8B6H2N4R7T9W3YZ,\
            \ which waits for it"
          at: 2026-03-01T12:00:00Z
        receipt: r-12
      properties:
        aborted:
          type: array
          items:
            type: string
        deadlocks:
          type: array
          items:
            $ref: "#/components/schemas/DeadlockView"
        receipt:
          type: string
      required:
      - aborted
      - deadlocks
      - receipt
  securitySchemes:
    token:
      type: http
      description: "A token or JWT with one of the roles that the operation names.\
        \ It is not needed with a client certificate, or at a node without tokens."
      scheme: bearer
