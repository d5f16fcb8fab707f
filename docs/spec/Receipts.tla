------------------------------ MODULE Receipts ------------------------------
(***************************************************************************)
(* One held branch and the calls that reach it. A proxy may send each call *)
(* to both instances of a service, in any order, and returns one of the    *)
(* responses. Instance 1 is the holder. An execution there works in the    *)
(* branch from its savepoint on. An execution at either instance may make  *)
(* a nested call that works in the branch. A response may pass a proxy or  *)
(* a service that forwards no receipts.                                    *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Calls, Broken

Breaks(rule) == Broken = rule
Holder == 1
Execution == (1..Calls) \X {1, 2}
None == <<0, 0>>

\* The executions of a handler at the holder: an execution's own, or that of its nested call.
Own(e) == 4 * (e[1] - 1) + 2 * (e[2] - 1)
Nested(e) == Own(e) + 1

\* Distinct powers of two stand for random numbers: different sets have different sums.
Receipt(work) == IF Breaks("counts executions") THEN 1 ELSE 2 ^ work

VARIABLES
  phase,     \* each execution: "idle", "running", "succeeded" or "failed"
  reported,  \* the work that each execution's response reports
  kept,      \* the work in the local transaction
  sum,       \* the holder's sum of receipts
  active,    \* the execution that has its turn in the branch
  savepoint, \* kept and sum when it entered
  answered,  \* the number of calls whose response the initiator has
  accepted,  \* the work that those responses report
  total,     \* the initiator's sum of receipts
  known,     \* whether every response that listed the branch had a receipt
  vote,      \* "none", "prepared", or "forgotten" when the holder has lost its sum
  outcome

executions == <<phase, reported>>
branch == <<kept, sum, active, savepoint>>
initiator == <<answered, accepted, total, known>>
vars == <<executions, branch, initiator, vote, outcome>>

RECURSIVE Sum(_)
Sum(works) == IF works = {} THEN 0 ELSE LET w == CHOOSE x \in works : TRUE IN Receipt(w) + Sum(works \ {w})

Init ==
  /\ phase = [e \in Execution |-> "idle"] /\ reported = [e \in Execution |-> {}]
  /\ kept = {} /\ sum = 0 /\ active = None /\ savepoint = <<{}, 0>>
  /\ answered = 0 /\ accepted = {} /\ total = 0 /\ known = TRUE
  /\ vote = "none" /\ outcome = "none"

\* A copy of a request may arrive long after the initiator has its response.
Start(e) ==
  /\ phase[e] = "idle" /\ e[1] <= answered + 1 /\ vote = "none"
  /\ phase' = [phase EXCEPT ![e] = "running"]
  /\ IF e[2] = Holder
       THEN active = None /\ active' = e /\ savepoint' = <<kept, sum>>
       ELSE UNCHANGED <<active, savepoint>>
  /\ UNCHANGED <<reported, kept, sum, initiator, vote, outcome>>

Keep(e, work) ==
  /\ kept' = kept \cup {work} /\ sum' = sum + Receipt(work)
  /\ reported' = [reported EXCEPT ![e] = @ \cup {work}]

\* The holder knows only call ids, so a nested call also runs inside another execution of its parent.
CallNested(e) ==
  /\ phase[e] = "running" /\ Nested(e) \notin reported[e] /\ active[1] \in {0, e[1]} /\ vote = "none"
  /\ Keep(e, Nested(e))
  /\ UNCHANGED <<phase, active, savepoint, initiator, vote, outcome>>

Succeed(e) ==
  /\ phase[e] = "running" /\ phase' = [phase EXCEPT ![e] = "succeeded"]
  /\ IF e = active
       THEN Keep(e, Own(e)) /\ active' = None /\ savepoint' = <<{}, 0>>
       ELSE UNCHANGED <<reported, branch>>
  /\ UNCHANGED <<initiator, vote, outcome>>

Fail(e) ==
  /\ phase[e] = "running" /\ phase' = [phase EXCEPT ![e] = "failed"]
  /\ reported' = [reported EXCEPT ![e] = {}]
  /\ IF e = active
       THEN /\ kept' = savepoint[1] /\ active' = None /\ savepoint' = <<{}, 0>>
            /\ sum' = IF Breaks("keeps undone receipts") THEN sum ELSE savepoint[2]
       ELSE UNCHANGED branch
  /\ UNCHANGED <<initiator, vote, outcome>>

\* The proxy returns this response, and discards the other.
Answer(e, old) ==
  /\ e[1] = answered + 1 /\ phase[e] \in {"succeeded", "failed"} /\ answered' = e[1]
  /\ accepted' = accepted \cup reported[e]
  /\ total' = IF old THEN total ELSE total + Sum(reported[e])
  /\ known' = (known /\ (~old \/ reported[e] = {} \/ Breaks("takes unknown as zero")))
  /\ UNCHANGED <<executions, branch, vote, outcome>>

Vote ==
  /\ answered = Calls /\ accepted # {} /\ active = None /\ vote = "none" /\ vote' = "prepared"
  /\ UNCHANGED <<executions, branch, initiator, outcome>>

\* The round is repeated, as after a leader change, and a restarted holder finds the branch prepared.
ForgetSum ==
  /\ vote = "prepared" /\ outcome = "none" /\ vote' = "forgotten"
  /\ UNCHANGED <<executions, branch, initiator, outcome>>

Matches == IF vote = "forgotten" THEN Breaks("accepts a vote without a sum") ELSE sum = total

\* Without a total, only a vote without a sum commits, because its holder may issue no receipts.
NeedsNoTotal == vote = "forgotten" \/ Breaks("requires no receipts")

Decide ==
  /\ vote # "none" /\ outcome = "none"
  /\ outcome' = IF (IF known THEN Matches ELSE NeedsNoTotal) \/ Breaks("compares nothing") THEN "committed" ELSE "aborted"
  /\ UNCHANGED <<executions, branch, initiator, vote>>

Next ==
  \/ \E e \in Execution : Start(e) \/ CallNested(e) \/ Succeed(e) \/ Fail(e) \/ \E old \in BOOLEAN : Answer(e, old)
  \/ Vote \/ ForgetSum \/ Decide
Spec == Init /\ [][Next]_vars

OnlyAcceptedWork == (outcome = "committed" /\ (known \/ vote # "forgotten")) => kept = accepted
NoNeedlessAbort == outcome = "aborted" => (kept # accepted \/ vote = "forgotten" \/ ~known)
=============================================================================
