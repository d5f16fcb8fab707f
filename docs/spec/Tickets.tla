------------------------------ MODULE Tickets ------------------------------
(***************************************************************************)
(* A caller without a starter. It sends a ticket with each call, and       *)
(* commits with a number. The service reports each successful execution to *)
(* the coordinator before it responds.                                     *)
(*                                                                         *)
(* A call has several executions if a proxy duplicates it or the caller    *)
(* repeats it. Each draws its own call id, and may start at any time or    *)
(* never, so calls are also concurrent, late and lost. An execution works  *)
(* in the one held branch, or prepares a branch of its own. Receipts.tla   *)
(* shows that equal sums mean equal work, so sets stand for sums here.     *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Calls, Executions, Broken

Breaks(rule) == Broken = rule
Execution == 1..Executions
CallOf(e) == e % Calls
NoCount == Executions + 1

VARIABLES
  phase,    \* each execution: "idle", "running", "reporting", "accepted" by the caller, "unknown" to it, or "failed"
  holding,  \* the executions that worked in the held branch; the others prepared their own
  kept,     \* the executions whose work is in a local transaction, held or prepared
  voted,    \* whether the held branch has voted, after which it takes no work
  logged,   \* how often the log has counted each execution's report
  calls,    \* the number in the caller's commit request
  plan,     \* the commit: "none", "requested", "voting", "proposing" or "proposing with the vote"
  totals,   \* the receipts that the plan expects of the held branch
  outcome

services == <<phase, holding, kept>>
commit == <<calls, plan, totals>>
vars == <<services, voted, logged, commit, outcome>>

Reported == {e \in Execution : logged[e] > 0}
Accepted == {e \in Execution : phase[e] = "accepted"}
Count(reports) == Cardinality(reports) + Cardinality({e \in reports : logged[e] = 2})

Init ==
  /\ phase = [e \in Execution |-> "idle"] /\ holding = {} /\ kept = {} /\ voted = FALSE
  /\ logged = [e \in Execution |-> 0]
  /\ calls = NoCount /\ plan = "none" /\ totals = {} /\ outcome = "none"

-----------------------------------------------------------------------------
\* The services

Become(e, next) == phase' = [phase EXCEPT ![e] = next]

\* The ticket may have been checked long ago, so the check is no guard here.
Work(e, isHeld) ==
  /\ phase[e] = "idle" /\ ~(isHeld /\ voted) /\ Become(e, "running")
  /\ kept' = kept \cup {e} /\ holding' = IF isHeld THEN holding \cup {e} ELSE holding
  /\ UNCHANGED <<voted, logged, commit, outcome>>

\* The work remains if a nested call did it, or if the instance that forwarded the call dies.
Fail(e, isUndone) ==
  /\ phase[e] = "running" /\ ~(isUndone /\ voted /\ e \in holding) /\ Become(e, "failed")
  /\ kept' = IF isUndone THEN kept \ {e} ELSE kept
  /\ UNCHANGED <<holding, voted, logged, commit, outcome>>

SendReport(e) ==
  /\ phase[e] = "running" /\ Become(e, "reporting")
  /\ UNCHANGED <<holding, kept, voted, logged, commit, outcome>>

\* The caller accepts one response per call: a proxy discards the other, and an accepted call is not repeated.
Respond(e) ==
  /\ phase[e] = "reporting" /\ (e \in Reported \/ Breaks("responds before the report is confirmed"))
  /\ plan = "none" /\ \A other \in Accepted : CallOf(other) # CallOf(e)
  /\ Become(e, "accepted")
  /\ UNCHANGED <<holding, kept, voted, logged, commit, outcome>>

\* The report, its reply or the response is lost, or a repeated report is rejected after the decision.
Lose(e) ==
  /\ phase[e] = "reporting" /\ Become(e, "unknown")
  /\ kept' = IF Breaks("withdraws after a lost reply") /\ ~(voted /\ e \in holding) THEN kept \ {e} ELSE kept
  /\ UNCHANGED <<holding, voted, logged, commit, outcome>>

-----------------------------------------------------------------------------
\* The coordinator

\* A report that was sent may arrive at any time, and more than once.
LogReport(e) ==
  /\ phase[e] \in {"reporting", "accepted", "unknown"}
  /\ outcome = "none" \/ Breaks("accepts a report after the decision")
  /\ logged[e] < (IF Breaks("adds a report twice") THEN 2 ELSE 1)
  /\ logged' = [logged EXCEPT ![e] = @ + 1]
  /\ UNCHANGED <<services, voted, commit, outcome>>

\* The caller may send any number, or none, and need not wait for its calls.
RequestCommit(n) ==
  /\ plan = "none" /\ calls' = n /\ plan' = "requested"
  /\ UNCHANGED <<services, voted, logged, totals, outcome>>

Matches(reports) == IF calls = NoCount THEN reports = {} ELSE Count(reports) = calls
ListsHeld(reports) == reports \cap holding # {}

\* The node's state may lack reports. Without a check in the log, only this one could abort.
DryRun(seen) ==
  /\ plan = "requested" /\ totals' = seen \cap holding
  /\ Breaks("has no count in the log") => Matches(seen)
  /\ plan' = IF Matches(seen) /\ ListsHeld(seen) THEN "voting" ELSE "proposing"
  /\ UNCHANGED <<services, voted, logged, calls, outcome>>

\* A branch without a total is not checked.
Vote ==
  /\ plan = "voting" /\ outcome = "none" /\ voted' = TRUE
  /\ IF totals = {} \/ totals = kept \cap holding \/ Breaks("compares no receipts")
       THEN plan' = "proposing with the vote" /\ UNCHANGED outcome
       ELSE outcome' = "aborted" /\ UNCHANGED plan
  /\ UNCHANGED <<services, logged, calls, totals>>

\* The log applies the command. A report that came after the dry run can make the count match and a vote missing.
Decide ==
  /\ plan \in {"proposing", "proposing with the vote"} /\ outcome = "none"
  /\ UNCHANGED <<services, voted, logged>>
  /\ IF ~Matches(Reported) /\ ~Breaks("has no count in the log")
       THEN IF calls = NoCount
              THEN plan' = "none" /\ UNCHANGED <<calls, totals, outcome>>
              ELSE outcome' = "aborted" /\ UNCHANGED commit
       ELSE IF plan = "proposing" /\ ListsHeld(Reported)
              THEN /\ plan' = "voting" /\ UNCHANGED <<calls, outcome>>
                   /\ totals' = IF Breaks("keeps stale totals") THEN totals ELSE Reported \cap holding
              ELSE outcome' = "committed" /\ UNCHANGED commit

\* The leader changes or the node dies, and the caller repeats its request.
RepeatCommit ==
  /\ plan \notin {"none", "requested"} /\ outcome = "none" /\ plan' = "requested" /\ totals' = {}
  /\ UNCHANGED <<services, voted, logged, calls, outcome>>

Next ==
  \/ \E e \in Execution :
       \/ \E choice \in BOOLEAN : Work(e, choice) \/ Fail(e, choice)
       \/ SendReport(e) \/ Respond(e) \/ Lose(e) \/ LogReport(e)
  \/ \E n \in 0..Calls \cup {NoCount} : RequestCommit(n)
  \/ \E seen \in SUBSET Reported : DryRun(seen)
  \/ Vote \/ Decide \/ RepeatCommit
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* The work that a commit makes durable. An inquiry rolls back every branch that no report lists.
Durable == {e \in kept : IF e \in holding THEN ListsHeld(Reported) ELSE e \in Reported}

\* Whatever the caller counted, the commit has that many executions, each successful and whole.
ExactlyThatMany ==
  outcome = "committed" => Durable = Reported /\ Cardinality(Durable) = (IF calls = NoCount THEN 0 ELSE calls)

\* A caller that counts its successful responses commits those executions and no others.
OnlyAcceptedWork == (outcome = "committed" /\ calls = Cardinality(Accepted)) => Durable = Accepted

\* A commit aborts only if an execution that the caller did not accept has run.
NoNeedlessAbort ==
  (outcome = "aborted" /\ calls = Cardinality(Accepted)) => \E e \in Execution : phase[e] \notin {"idle", "accepted"}

NoDecisionWithoutCount == calls = NoCount => outcome # "aborted"
=============================================================================
