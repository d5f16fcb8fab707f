------------------------------- MODULE Sagas -------------------------------
(***************************************************************************)
(* One saga: the steps 1..Steps in the order of their enlistment, and the  *)
(* prepared branch 0. The log orders all commands, so each is one action.  *)
(* An order stays in the network, so it may arrive late, twice, or from a  *)
(* deposed leader. Neither the initiator nor a try has to make progress.   *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS Steps, Broken

Step == 1..Steps
Branch == 0..Steps
Breaks(rule) == Broken = rule

VARIABLES
  decision,  \* "none", "commit" or "abort"
  voted,     \* the branches that the commit lists with a vote
  entry,     \* each branch in the log: "absent", "open", "hazard", "ended"
  forgotten, \* whether the coordinators have dropped the saga
  orders,    \* <<branch, decision>>: deliveries and responses to inquiries
  row,       \* each branch in its database: "none", "tried", "confirmed", "cancelled", "tombstone"
  failing    \* the steps whose cancel fails until an operator acts

vars == <<decision, voted, entry, forgotten, orders, row, failing>>

Init ==
  /\ decision = "none" /\ voted = {} /\ forgotten = FALSE /\ orders = {}
  /\ entry = [b \in Branch |-> "absent"]
  /\ row = [b \in Branch |-> "none"]
  /\ failing \in SUBSET Step

IsOpen(b) == entry[b] \in {"open", "hazard"}
OrderOf(b) == IF b \in voted \/ Breaks("confirms a step without a vote") THEN decision ELSE "abort"

Blocks(other, b) ==
  /\ IF Breaks("continues after a hazard") THEN entry[other] = "open" ELSE IsOpen(other)
  /\ IF other = 0 THEN ~Breaks("ignores prepared branches")
     ELSE OrderOf(other) = "abort" /\ IF Breaks("cancels the first step first") THEN other < b ELSE other > b

IsDue(b) ==
  /\ entry[b] = "open"
  /\ (b \in Step /\ OrderOf(b) = "abort") => \A other \in Branch : ~Blocks(other, b)

Enlist(b) ==
  /\ decision = "none" /\ entry[b] = "absent"
  /\ \A earlier \in Step : earlier < b => entry[earlier] # "absent"
  /\ entry' = [entry EXCEPT ![b] = "open"]
  /\ UNCHANGED <<decision, voted, forgotten, orders, row, failing>>

Try(b) ==
  /\ entry[b] # "absent" \/ Breaks("works before it enlists")
  /\ row[b] = "none" \/ (row[b] = "tombstone" /\ Breaks("ignores the tombstone"))
  /\ row' = [row EXCEPT ![b] = "tried"]
  /\ UNCHANGED <<decision, voted, entry, forgotten, orders, failing>>

Commit ==
  /\ decision = "none" /\ decision' = "commit"
  /\ voted' \in SUBSET {b \in Branch : row[b] = "tried"}
  /\ IsOpen(0) => 0 \in voted'
  /\ UNCHANGED <<entry, forgotten, orders, row, failing>>

\* By the initiator, an operator or the deadline.
Abort ==
  /\ decision = "none" /\ decision' = "abort"
  /\ UNCHANGED <<voted, entry, forgotten, orders, row, failing>>

Send(b, order) ==
  /\ decision # "none"
  /\ orders' = orders \cup {<<b, order>>}
  /\ UNCHANGED <<decision, voted, entry, forgotten, row, failing>>

Deliver(b) == ~forgotten /\ IsDue(b) /\ Send(b, OrderOf(b))

Inquire(b) ==
  /\ row[b] = "tried"
  /\ IF forgotten \/ entry[b] = "absent" THEN Send(b, "abort")
     ELSE (IsDue(b) \/ Breaks("lets an inquiry bypass the order")) /\ Send(b, OrderOf(b))

Execute(b) ==
  /\ \/ <<b, "commit">> \in orders /\ row[b] = "tried" /\ row' = [row EXCEPT ![b] = "confirmed"]
     \/ <<b, "abort">> \in orders /\ row[b] = "tried" /\ b \notin failing /\ row' = [row EXCEPT ![b] = "cancelled"]
     \/ <<b, "abort">> \in orders /\ row[b] = "none" /\ row' = [row EXCEPT ![b] = "tombstone"]
  /\ UNCHANGED <<decision, voted, entry, forgotten, orders, failing>>

Report(b) ==
  /\ ~forgotten /\ IsOpen(b) /\ <<b, OrderOf(b)>> \in orders
  /\ \/ row[b] \notin {"none", "tried"} /\ entry' = [entry EXCEPT ![b] = "ended"]
     \/ row[b] = "tried" /\ b \in failing /\ OrderOf(b) = "abort" /\ entry' = [entry EXCEPT ![b] = "hazard"]
  /\ UNCHANGED <<decision, voted, forgotten, orders, row, failing>>

\* The operator fixes the cause and retries, or undoes the step and resolves it.
Repair(b) ==
  /\ entry[b] = "hazard" /\ failing' = failing \ {b}
  /\ \/ entry' = [entry EXCEPT ![b] = "open"] /\ UNCHANGED row
     \/ entry' = [entry EXCEPT ![b] = "ended"] /\ row' = [row EXCEPT ![b] = "cancelled"]
  /\ UNCHANGED <<decision, voted, forgotten, orders>>

Forget ==
  /\ decision # "none" /\ forgotten' = TRUE
  /\ \A b \in Branch : IsOpen(b) => (decision = "abort" /\ (b = 0 \/ Breaks("forgets an open step")))
  /\ UNCHANGED <<decision, voted, entry, orders, row, failing>>

Progress == Abort \/ \E b \in Branch : Deliver(b) \/ Inquire(b) \/ Execute(b) \/ Report(b) \/ Repair(b)
Next == Progress \/ Commit \/ Forget \/ \E b \in Branch : Enlist(b) \/ Try(b)
Spec == Init /\ [][Next]_vars /\ WF_vars(Progress)

LastFirst == \A s, later \in Step : (row[s] = "cancelled" /\ later > s /\ later \notin voted) => row[later] # "tried"
PreparedFirst == \A s \in Step : row[s] = "cancelled" => row[0] # "tried"
Atomicity == \A b \in Branch : (row[b] = "confirmed" => b \in voted) /\ (row[b] = "cancelled" => b \notin voted)
EveryBranchEnds == <>[](\A b \in Branch : row[b] # "tried")
=============================================================================
