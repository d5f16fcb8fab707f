------------------------------ MODULE Concordat ------------------------------
(* Models one global transaction, from its first call until it is forgotten,  *)
(* in a replicated log that can lose its leader. Terms are defined in         *)
(* glossary.md and the rules R1 to R10 in protocol.md.                        *)
(* actions.txt maps each action to the code.                                  *)
(*                                                                            *)
(* Messages are a set that only grows: a message may arrive late, in any      *)
(* order, any number of times or never. A node that lags behind the log needs *)
(* no variable of its own. It appears as a node that proposes an already      *)
(* decided transaction (so proposing has no precondition on the decision),    *)
(* and it sends nothing, because only applied decisions are sent.             *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Branch,     \* the possible branches
  MaxTerm,    \* the highest leader term
  Begins,     \* whether transactions may be begun and branches enlisted
  Ages,       \* whether identifiers become too old, and decisions are forgotten
  Rounds,     \* whether branches may be silent (without a vote) until a voting round
  Holds,      \* whether an instance holds silent branches open for later calls
  Losses,     \* how many databases may lose a prepared transaction
  Operators,  \* whether an operator may resolve branches
  Pushes,     \* whether the dispatcher delivers
  Inquires,       \* whether participants in doubt inquire
  Lossy,      \* whether deliveries can be lost permanently (otherwise they are only late)
  Broken      \* the deliberately broken rule; "none" for the real protocol

VARIABLES
  \* the log and the state derived from it
  log,        \* the applied decisions; the rules allow at most one
  forgotten,  \* the decision has been removed from the state
  closed,     \* by branch: "open", "acknowledged", "hazard" or "resolved"
  old,        \* log time is past the lifetime of the identifier (the horizon)
  \* the participants
  db,         \* by branch: "nothing", "prepared", "committed" (its fence is visible), "tombstone"
  open,       \* branches with an open local transaction
  lost,       \* branches whose prepared transaction a database has lost
  written,    \* by branch: the number of calls executed in its held local transaction, 0 to 2
  gone,       \* branches whose listed instance has died or has rolled them back
  msgs,
  \* relevant only until the decision
  term,       \* the leader's term
  inFlight,   \* entries that are proposed and not yet applied
  begun,      \* the transaction was begun: it is active until it is decided
  late,       \* log time has passed the deadline
  enlisted,   \* by branch: "no", "silent" or "prepared"
  \* the initiator
  called,     \* by branch: "no", "called" (no usable response yet), "prepared", "silent"
  client,     \* "working", "asking", "taken" (a node has its commit), "gave up"
  carries,    \* its commit carries the list of branches
  told        \* by branch: the number of calls that it knows were executed in the held branch

stateVars == <<log, forgotten, closed, old>>
activeVars == <<term, inFlight, begun, late, enlisted>>
logVars == <<stateVars, activeVars>>
clientVars == <<called, client, carries, told>>
participantVars == <<open, db, lost, written, gone>>
vars == <<logVars, clientVars, participantVars, msgs>>

Breaks(rule) == Broken = rule

Message(type, b) == [type |-> type, branch |-> b]
Sent(type, b) == Message(type, b) \in msgs
Send(type, b) == msgs' = msgs \cup {Message(type, b)}

Decision == IF log = <<>> THEN "none" ELSE log[Len(log)].decision
List == IF log = <<>> THEN {} ELSE log[Len(log)].list
Undecided == log = <<>>
Remembered == log # <<>> /\ ~forgotten

Enlisted == {b \in Branch : enlisted[b] # "no"}
Called == {b \in Branch : called[b] # "no"}
Responded == {b \in Branch : called[b] \in {"prepared", "silent"}}
Named == IF carries THEN Responded ELSE {}

Entry == [named : SUBSET Branch, votes : SUBSET Branch, term : 1..MaxTerm]

TypeOK ==
  /\ log \in Seq([decision : {"commit", "abort"}, list : SUBSET Branch])
  /\ {forgotten, old, begun, late, carries} \subseteq BOOLEAN
  /\ closed \in [Branch -> {"open", "acknowledged", "hazard", "resolved"}]
  /\ db \in [Branch -> {"nothing", "prepared", "committed", "tombstone"}]
  /\ open \subseteq Branch /\ lost \subseteq Branch /\ gone \subseteq Branch
  /\ written \in [Branch -> 0..3] /\ told \in [Branch -> 0..2]
  /\ msgs \subseteq [type : {"prepare", "prepared", "refused", "commit", "abort", "done", "hazard"}, branch : Branch]
  /\ term \in 1..MaxTerm /\ inFlight \subseteq Entry
  /\ enlisted \in [Branch -> {"no", "silent", "prepared"}]
  /\ called \in [Branch -> {"no", "called", "prepared", "silent"}]
  /\ client \in {"working", "asking", "taken", "gave up"}

Init ==
  /\ log = <<>> /\ forgotten = FALSE /\ old = FALSE /\ closed = [b \in Branch |-> "open"]
  /\ db = [b \in Branch |-> "nothing"] /\ open = {} /\ lost = {} /\ msgs = {}
  /\ written = [b \in Branch |-> 0] /\ told = [b \in Branch |-> 0] /\ gone = {}
  /\ term = 1 /\ inFlight = {} /\ begun = FALSE /\ late = FALSE /\ enlisted = [b \in Branch |-> "no"]
  /\ called = [b \in Branch |-> "no"] /\ client = "working" /\ carries = FALSE

-----------------------------------------------------------------------------
(* The initiator. Messages that it receives or sends after the decision have  *)
(* no effect and are omitted, but its late calls are modelled.                *)

(* The initiator assigns a branch identifier to a call. After a commit without a
   branch list, other work in the transaction may still make calls. *)
Call(b) ==
  /\ called[b] = "no" /\ (Undecided => client = "working" \/ (client \in {"asking", "taken"} /\ ~carries))
  /\ called' = [called EXCEPT ![b] = "called"]
  /\ UNCHANGED <<logVars, client, carries, told, participantVars, msgs>>

AcceptsResponses == Undecided /\ (client = "working" \/ ~carries)

(* The response carries the vote. *)
ReceiveVote(b) ==
  /\ AcceptsResponses /\ called[b] = "called" /\ Sent("prepared", b)
  /\ called' = [called EXCEPT ![b] = "prepared"]
  /\ UNCHANGED <<logVars, client, carries, told, participantVars, msgs>>

(* The response has no vote: the local transaction stays open. *)
ReceiveNoVote(b) ==
  /\ Rounds /\ AcceptsResponses /\ called[b] = "called" /\ b \in open
  /\ called' = [called EXCEPT ![b] = "silent"]
  /\ told' = IF Holds THEN [told EXCEPT ![b] = 1] ELSE told
  /\ UNCHANGED <<logVars, client, carries, participantVars, msgs>>

(* The response to a later call, whose work is in the same local transaction. A
   call that arrives after the vote is rejected, which is not a step. *)
ReceiveContinuation(b) ==
  /\ Holds /\ AcceptsResponses /\ called[b] = "silent" /\ told[b] = 1
  /\ written[b] >= 2 \/ (db[b] = "prepared" /\ Breaks("answers a call after the vote"))
  /\ told' = [told EXCEPT ![b] = 2]
  /\ UNCHANGED <<logVars, called, client, carries, participantVars, msgs>>

(* The initiator requests the commit. The body is now fixed and may be resent to
   any node. A call without a usable response may have prepared work, so it makes
   the transaction rollback-only. *)
RequestCommit ==
  /\ Undecided /\ client = "working" /\ Responded # {}
  /\ \/ carries' = TRUE /\ (Called = Responded \/ Breaks("commits in spite of a lost call"))
     \/ carries' = FALSE /\ begun /\ Called \subseteq Enlisted
  /\ client' = "asking"
  /\ UNCHANGED <<logVars, called, told, participantVars, msgs>>

(* Every node definitely rejected the commit (503), so no node has the list. The
   initiator reports an abort without a decision. *)
AbortLocally ==
  /\ Undecided /\ (client = "asking" \/ (client = "taken" /\ Breaks("gives up what a node has taken")))
  /\ client' = "gave up"
  /\ UNCHANGED <<logVars, called, carries, told, participantVars, msgs>>

(* The outcomes that a client may receive in this state. A lost response and a
   retry at another node are not steps, because they change no state. *)
Responses ==
  (IF log = <<>> THEN {} ELSE {Decision})
    \cup (IF client = "gave up" THEN {"abort"} ELSE {})
    \cup (IF Breaks("answers before it is applied") /\ inFlight # {} THEN {"commit"} ELSE {})

-----------------------------------------------------------------------------
(* The log: begin and enlist, proposals, application, time *)

(* Only a commit is modelled in flight, because only its content can become
   outdated. Every other command is validated when it is applied, so it is one
   step; a lost entry is not a step. *)

Begin ==
  /\ Begins /\ ~begun /\ Undecided /\ ~old
  /\ begun' = TRUE
  /\ UNCHANGED <<stateVars, term, inFlight, late, enlisted, clientVars, participantVars, msgs>>

(* No branch can enlist after the decision. A vote is never withdrawn. *)
Enlist(b) ==
  /\ begun /\ Undecided /\ called[b] # "no"
  /\ \/ enlisted[b] = "no" /\ enlisted' = [enlisted EXCEPT ![b] = "silent"]
     \/ enlisted[b] # "prepared" /\ called[b] = "prepared" /\ enlisted' = [enlisted EXCEPT ![b] = "prepared"]
  /\ UNCHANGED <<stateVars, term, inFlight, begun, late, clientVars, participantVars, msgs>>

(* The voting round: the node that received the commit requests the votes of the
   silent branches. The round is not logged; a retry starts a new one. *)
RequestVote(b) ==
  /\ Rounds /\ Undecided /\ client \in {"asking", "taken"}
  /\ (b \in Named /\ called[b] = "silent") \/ enlisted[b] = "silent"
  /\ client' = "taken" /\ Send("prepare", b)
  /\ UNCHANGED <<logVars, called, carries, told, participantVars>>

(* A node proposes the client's branch list with all votes that it knows. It may
   lag behind the log, so it checks neither the enlisted branches nor whether a
   decision exists. *)
ProposeCommit ==
  LET asked == {b \in Branch : Sent("prepare", b) /\ Sent("prepared", b)}
      carried == {b \in Named : called[b] = "prepared"}
      votes == IF Breaks("takes silence for a vote") THEN Branch ELSE carried \cup asked
      entry == [named |-> Named, votes |-> votes, term |-> term]
  IN
  /\ client \in {"asking", "taken"} /\ Named \subseteq votes /\ inFlight = {}
  /\ client' = "taken" /\ inFlight' = {entry}
  /\ UNCHANGED <<stateVars, term, begun, late, enlisted, called, carries, told, participantVars, msgs>>

Decide(decision, list) == log' = Append(log, [decision |-> decision, list |-> list])

(* R2: the first decision wins; a forgotten transaction is not decided again. *)
MayDecide ==
  \/ Undecided /\ (begun \/ ~old)
  \/ Breaks("lets the last decision win") /\ Len(log) = 1 /\ ~forgotten
  \/ Breaks("decides a forgotten identifier anew") /\ Len(log) = 1 /\ forgotten

(* R3: every branch known to the state must have a vote; otherwise the commit is
   rejected and the voting round restarts. R5: after the deadline, the commit
   becomes an abort. *)
Apply ==
  \E entry \in inFlight :
    LET voted == entry.votes \cup {b \in Branch : enlisted[b] = "prepared"}
        joined == IF Breaks("overlooks who enlisted meanwhile") THEN Enlisted \cap voted ELSE Enlisted
        list == entry.named \cup joined
    IN
    /\ inFlight' = inFlight \ {entry}
    /\ IF ~MayDecide THEN log' = log
       ELSE IF begun /\ late /\ ~Breaks("commits after the deadline") THEN Decide("abort", list)
       ELSE IF list \subseteq voted /\ list # {} THEN Decide("commit", list)
       ELSE log' = log
    /\ UNCHANGED <<forgotten, closed, old, term, begun, late, enlisted, clientVars, participantVars, msgs>>

(* The client aborts, or a voting round has failed. The abort lists every branch
   identifier that was assigned. *)
Abort ==
  /\ Called # {} /\ MayDecide
  /\ Decide("abort", Called)
  /\ UNCHANGED <<forgotten, closed, old, activeVars, clientVars, participantVars, msgs>>

(* The leader is lost. An entry in flight has either been applied already or
   never will be, because the next leader's first entry fences it. *)
LoseLeader ==
  /\ term < MaxTerm /\ term' = term + 1
  /\ inFlight' = IF Breaks("lets a deposed leader write") THEN inFlight ELSE {}
  /\ UNCHANGED <<stateVars, begun, late, enlisted, clientVars, participantVars, msgs>>

PassDeadline ==
  /\ begun /\ Undecided /\ ~late /\ late' = TRUE
  /\ UNCHANGED <<stateVars, term, inFlight, begun, enlisted, clientVars, participantVars, msgs>>

PassLifetime ==
  /\ Ages /\ ~old /\ old' = TRUE
  /\ UNCHANGED <<log, forgotten, closed, activeVars, clientVars, participantVars, msgs>>

(* R4, R5: the deadline is checked when the entry is applied. *)
Expire ==
  /\ begun /\ late /\ Undecided /\ ~Breaks("loses a deadline")
  /\ Decide("abort", Enlisted)
  /\ UNCHANGED <<forgotten, closed, old, activeVars, clientVars, participantVars, msgs>>

(* R7: a commit is forgotten only after all branches have acknowledged it, and a
   transaction that an operator resolved never is. An abort may be forgotten,
   because a later inquiry returns abort anyway. *)
Forget ==
  /\ Remembered /\ old
  /\ \/ Decision = "abort"
     \/ \A b \in List : closed[b] \in {"acknowledged", "resolved"}
     \/ Breaks("forgets an unacknowledged commit")
  /\ (\A b \in Branch : closed[b] # "resolved") \/ Breaks("forgets what an operator resolved")
  /\ forgotten' = TRUE
  /\ UNCHANGED <<log, closed, old, activeVars, clientVars, participantVars, msgs>>

-----------------------------------------------------------------------------
(* Delivery, acknowledgement, operators *)

(* R1: only applied decisions are sent. *)
Deliver(b) ==
  /\ Pushes
  /\ \/ Remembered /\ b \in List /\ closed[b] = "open" /\ Send(Decision, b)
     \/ Breaks("delivers what is only proposed") /\ (\E p \in inFlight : b \in p.named) /\ Send("commit", b)
  /\ UNCHANGED <<logVars, clientVars, participantVars>>

LoseDelivery(b) ==
  /\ Lossy /\ \E type \in {"commit", "abort"} : Sent(type, b) /\ msgs' = msgs \ {Message(type, b)}
  /\ UNCHANGED <<logVars, clientVars, participantVars>>

Close(b, how) ==
  /\ closed' = [closed EXCEPT ![b] = how]
  /\ UNCHANGED <<log, forgotten, old, activeVars, clientVars, participantVars, msgs>>

Acknowledge(b) ==
  /\ Remembered /\ b \in List /\ closed[b] \in {"open", "hazard"}
  /\ Sent("done", b) \/ (Sent(Decision, b) /\ Breaks("takes what was sent for done"))
  /\ Close(b, "acknowledged")

(* The transaction stays open until an operator resolves the branch. *)
ReportHazard(b) ==
  /\ Remembered /\ Decision = "commit" /\ b \in List /\ closed[b] = "open" /\ Sent("hazard", b)
  /\ Close(b, IF Breaks("takes a hazard for an acknowledgement") THEN "acknowledged" ELSE "hazard")

Resolve(b) ==
  /\ Operators /\ Remembered /\ b \in List /\ closed[b] \in {"open", "hazard"}
  /\ Close(b, "resolved")

-----------------------------------------------------------------------------
(* The participants *)

(* A call arrives, possibly duplicated or long after the transaction ended. *)
Execute(b) ==
  /\ called[b] # "no" /\ b \notin open /\ db[b] = "nothing"
  /\ open' = open \cup {b}
  /\ written' = IF Holds THEN [written EXCEPT ![b] = 1] ELSE written
  /\ UNCHANGED <<logVars, clientVars, db, lost, gone, msgs>>

(* A later call continues in the held local transaction: once, and only before
   the vote. *)
Continue(b) ==
  /\ Holds /\ b \in open /\ called[b] = "silent"
  /\ written[b] < 2 \/ (written[b] = 2 /\ Breaks("carries out a call again"))
  /\ written' = [written EXCEPT ![b] = @ + 1]
  /\ UNCHANGED <<logVars, clientVars, open, db, lost, gone, msgs>>

Ended(b) == IF Holds /\ told[b] > 0 THEN gone \cup {b} ELSE gone

(* The instance that holds the branch open dies, and its database rolls back. A
   new process at the same URL may receive the first call again and reopen the
   branch, but it is not the instance whose vote is requested. *)
CrashHolder(b) ==
  /\ Holds /\ b \in open
  /\ open' = open \ {b} /\ written' = [written EXCEPT ![b] = 0] /\ gone' = Ended(b)
  /\ UNCHANGED <<logVars, clientVars, db, lost, msgs>>

(* The connection is lost between two calls, and the held work with it. *)
Disconnect(b) ==
  /\ Holds /\ b \in open /\ Breaks("goes on over a new connection")
  /\ written' = [written EXCEPT ![b] = 0]
  /\ UNCHANGED <<logVars, clientVars, open, db, lost, gone, msgs>>

(* The held branch reaches its deadline before its vote is requested. The
   instance remembers the rollback and does not reopen the branch for a duplicate
   call. *)
ExpireHeld(b) ==
  /\ Holds /\ b \in open /\ ~Breaks("holds a branch for ever")
  /\ open' = open \ {b} /\ written' = [written EXCEPT ![b] = 0]
  /\ gone' = IF Breaks("opens again what it has ended") THEN gone ELSE Ended(b)
  /\ UNCHANGED <<logVars, clientVars, db, lost, msgs>>

(* The branch prepares when its local transaction ends (early prepare), or on the
   coordinator's request. The fence row is unique, so a tombstone makes the
   prepare fail. *)
Prepare(b) ==
  /\ b \in open
  /\ Holds => Sent("prepare", b) /\ (b \notin gone \/ Breaks("prepares what another life held"))
  /\ db[b] = "nothing" \/ (db[b] = "tombstone" /\ Breaks("prepares in spite of a tombstone"))
  /\ open' = open \ {b} /\ db' = [db EXCEPT ![b] = "prepared"] /\ Send("prepared", b)
  /\ UNCHANGED <<logVars, clientVars, lost, written, gone>>

(* The application, the database (before PREPARE) or the fence rolls back the
   local transaction. The response, if any, carries no vote. *)
RollBack(b) ==
  /\ b \in open
  /\ open' = open \ {b}
  /\ IF Breaks("votes without having prepared") THEN Send("prepared", b) ELSE UNCHANGED msgs
  /\ written' = [written EXCEPT ![b] = 0] /\ gone' = Ended(b)
  /\ UNCHANGED <<logVars, clientVars, db, lost>>

(* A branch that is not prepared when its vote is requested refuses, and can
   never prepare afterwards. *)
Refuse(b) ==
  /\ Sent("prepare", b) /\ db[b] \in {"nothing", "tombstone"}
  /\ db' = [db EXCEPT ![b] = IF Breaks("refuses without a tombstone") THEN @ ELSE "tombstone"]
  /\ Send("refused", b)
  /\ UNCHANGED <<logVars, clientVars, open, lost, written, gone>>

(* R6: "not found" does not prove a commit; the fence row does. *)
CommitBranch(b) ==
  /\ Sent("commit", b)
  /\ \/ db[b] = "prepared" /\ db' = [db EXCEPT ![b] = "committed"] /\ Send("done", b)
     \/ db[b] = "committed" /\ db' = db /\ Send("done", b)
     \/ /\ db[b] \in {"nothing", "tombstone"} /\ db' = db
        /\ Send(IF Breaks("takes not found for done") THEN "done" ELSE "hazard", b)
  /\ UNCHANGED <<logVars, clientVars, open, lost, written, gone>>

AbortBranch(b) ==
  /\ Sent("abort", b) /\ db[b] # "committed"
  /\ db' = [db EXCEPT ![b] = IF Breaks("aborts without a tombstone") THEN "nothing" ELSE "tombstone"]
  /\ Send("done", b)
  /\ UNCHANGED <<logVars, clientVars, open, lost, written, gone>>

(* A branch in doubt inquires, and receives the decision if there is one. It
   receives abort if it is outside a commit's list, because it can no longer
   enlist, or if the identifier is too old to be committed. An active transaction
   is pending, which is not a step. *)
Inquire(b) ==
  /\ Inquires /\ db[b] = "prepared"
  /\ \/ Remembered /\ b \in List /\ Send(Decision, b)
     \/ Remembered /\ b \notin List /\ ~Breaks("leaves out whom a decision does not name") /\ Send("abort", b)
     \/ forgotten /\ Send("abort", b)
     \/ Undecided /\ ~begun /\ old /\ Send("abort", b)
     \/ Undecided /\ begun /\ Breaks("tells abort of an active transaction") /\ Send("abort", b)
     \/ Undecided /\ ~begun /\ Breaks("presumes abort without an entry") /\ Send("abort", b)
  /\ UNCHANGED <<logVars, clientVars, participantVars>>

(* The branch has expired by its own clock and the transaction is unknown: the
   abort is logged before the response is sent. *)
InquireExpired(b) ==
  /\ Inquires /\ db[b] = "prepared" /\ Undecided /\ ~begun /\ ~old
  /\ Decide("abort", {}) /\ Send("abort", b)
  /\ UNCHANGED <<forgotten, closed, old, activeVars, clientVars, participantVars>>

(* A database standby without the prepared transaction is promoted, or an
   administrator rolls it back manually. *)
LosePrepared(b) ==
  /\ db[b] = "prepared" /\ Cardinality(lost) < Losses
  /\ db' = [db EXCEPT ![b] = "nothing"] /\ lost' = lost \cup {b}
  /\ UNCHANGED <<logVars, clientVars, open, written, gone, msgs>>

(* A unilateral rollback, which R8 forbids. *)
HeuristicRollback(b) ==
  /\ Breaks("rolls back a prepared branch alone") /\ db[b] = "prepared"
  /\ db' = [db EXCEPT ![b] = "nothing"]
  /\ UNCHANGED <<logVars, clientVars, open, lost, written, gone, msgs>>

-----------------------------------------------------------------------------
Next ==
  \/ RequestCommit \/ AbortLocally
  \/ Begin \/ ProposeCommit \/ Apply \/ Abort \/ LoseLeader
  \/ PassDeadline \/ PassLifetime \/ Expire \/ Forget
  \/ \E b \in Branch :
       \/ Call(b) \/ ReceiveVote(b) \/ ReceiveNoVote(b) \/ Enlist(b) \/ RequestVote(b)
       \/ Deliver(b) \/ LoseDelivery(b) \/ Acknowledge(b) \/ ReportHazard(b) \/ Resolve(b)
       \/ ReceiveContinuation(b) \/ Continue(b) \/ CrashHolder(b) \/ Disconnect(b) \/ ExpireHeld(b)
       \/ Execute(b) \/ Prepare(b) \/ RollBack(b) \/ Refuse(b)
       \/ CommitBranch(b) \/ AbortBranch(b) \/ Inquire(b) \/ InquireExpired(b)
       \/ LosePrepared(b) \/ HeuristicRollback(b)

(* Retries continue forever, and a message that is resent forever arrives. *)
Fairness ==
  /\ WF_vars(PassDeadline) /\ WF_vars(Expire)
  /\ \A b \in Branch :
       /\ WF_vars(Deliver(b)) /\ WF_vars(Inquire(b)) /\ WF_vars(InquireExpired(b))
       /\ WF_vars(ExpireHeld(b))
       /\ SF_vars(CommitBranch(b)) /\ SF_vars(AbortBranch(b))

Spec == Init /\ [][Next]_vars
FairSpec == Spec /\ Fairness

Symmetry == Permutations(Branch)

(* After a decision, no action or invariant reads the other variables, so the
   view ignores them. Properties of the moment of the decision are action
   properties, which TLC checks even if a step leads to no new state. *)
View ==
  IF Undecided THEN <<vars>>
  ELSE <<stateVars, Called, told, participantVars, {m \in msgs : m.type # "prepared"}>>

-----------------------------------------------------------------------------
(* Safety. The protocol cannot preserve a branch that a database has lost, but it
   must report the loss: see CommitProven. *)

(* S1: it never happens that one branch commits and another aborts. *)
Atomicity ==
  \A p, q \in Branch :
    db[p] = "committed" /\ db[q] = "tombstone" => q \in lost \/ (Decision = "commit" /\ q \notin List)

(* S2 *)
OneDecision == \A i, j \in 1..Len(log) : log[i].decision = log[j].decision

Deciding(decision) == Len(log') > Len(log) /\ Decision' = decision

(* S3, S4: every branch in a commit was prepared. *)
Unanimity ==
  Decision = "commit" => \A b \in List : db[b] \in {"prepared", "committed"} \/ b \in lost

(* S24: a commit includes the work of every successful call in a held
   branch... *)
ConversationWhole == Decision = "commit" => \A b \in List : b \in lost \/ written[b] >= told[b]

(* ... and includes it only once. *)
EachCallOnce == \A b \in Branch : written[b] <= 2

(* S3: a commit includes every enlisted branch. *)
FrozenList == [][Deciding("commit") => Enlisted \subseteq List']_vars

(* S3: the initiator's branch list includes every branch that it called. *)
NothingLeftOut == [][Deciding("commit") /\ carries => Called \subseteq List']_vars

(* S5, S15, S23: an outcome that a client may have received is true and final. *)
ResponsesAreFinal == [][Cardinality(Responses') <= 1 /\ Responses \subseteq Responses']_vars

(* S13, R1 *)
OnlyAppliedIsDelivered == \A b \in Branch : Sent("commit", b) => Decision = "commit" /\ b \in List

(* S9: no abort is sent to a branch that could still commit. *)
NoAbortOfWhatCouldCommit ==
  \A b \in Branch : Sent("abort", b) =>
    \/ Decision = "abort"
    \/ Decision = "commit" /\ b \notin List
    \/ Undecided /\ ~begun /\ old

(* S6 *)
CommitProven ==
  Decision = "commit" => \A b \in List : closed[b] = "acknowledged" => db[b] = "committed"

(* S7, S11: after an acknowledged abort, late work has no effect. *)
AbortLeavesNothing ==
  Decision = "abort" => \A b \in List : closed[b] = "acknowledged" => db[b] \notin {"prepared", "committed"}

RefusalIsFinal == \A b \in Branch : Sent("refused", b) => db[b] \notin {"prepared", "committed"}

(* R7 *)
CommitRemembered ==
  forgotten /\ Decision = "commit" => \A b \in List : closed[b] = "acknowledged"

ResolvedRemembered == forgotten => \A b \in Branch : closed[b] # "resolved"

(* S8, S10: only a decision, or a loss, ends a prepared branch. *)
NoUnilateralExit ==
  [][\A b \in Branch : db[b] = "prepared" /\ db'[b] # "prepared" =>
       \/ db'[b] = "committed" /\ Sent("commit", b)
       \/ db'[b] = "tombstone" /\ Sent("abort", b)
       \/ b \in lost' \ lost]_vars

(* S13: a deposed leader's entry is not applied in a later term. *)
StaleLeaderFenced == [][Deciding("commit") => \E p \in inFlight : p.term = term]_vars

(* R5 *)
DeadlineKept == [][Deciding("commit") => ~(begun /\ late)]_vars

-----------------------------------------------------------------------------
(* Liveness *)

(* L2, L3 *)
EveryPreparedBranchEnds == \A b \in Branch : db[b] = "prepared" ~> db[b] # "prepared"

(* L1 *)
EveryBegunTransactionIsDecided == begun ~> ~Undecided

(* L12 *)
EveryHeldBranchEnds == \A b \in Branch : b \in open ~> b \notin open

(* The dispatcher alone delivers a commit to all its branches. *)
EveryCommitArrives ==
  \A b \in Branch : (Decision = "commit" /\ b \in List) ~> db[b] # "prepared"
=============================================================================
