----------------------------- MODULE Deadlocks -----------------------------
(***************************************************************************)
(* Deadlock detection. Transactions are numbers, and the greatest is the   *)
(* youngest. Each waits at most once, in a database of its own, which      *)
(* reports that wait. A report stays in the network until the next one, so *)
(* it may arrive late, repeatedly or never. A receipt is modelled as the   *)
(* set of waits that the leader knew when it responded.                    *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Count, Election, WrongEdges, Broken

Transaction == 1..Count
Breaks(rule) == Broken = rule

VARIABLES
  phase,     \* of each transaction: "working", "waiting", "resumed", "failed", "ended"
  holder,    \* the transaction that each one waits or waited for, or 0
  decision,  \* in the log: "none", "commit", "abort"
  receipt,   \* the latest that each database has received
  sent,      \* the latest report of each database, as {its receipt} or {}
  graph,     \* the same, as the leader has received it
  victims,   \* those that the current leader has chosen
  elected,   \* whether the one election has happened
  chosen,    \* the victims of all leaders, whose aborts may reach the log at any time
  existed    \* history: every real cycle

vars == <<phase, holder, decision, receipt, sent, graph, victims, elected, chosen, existed>>

Init ==
  /\ phase = [t \in Transaction |-> "working"]
  /\ holder = [t \in Transaction |-> 0]
  /\ decision = [t \in Transaction |-> "none"]
  /\ receipt = [t \in Transaction |-> {}]
  /\ sent = receipt /\ graph = receipt
  /\ victims = {} /\ chosen = {} /\ existed = {} /\ elected = FALSE

(* With at most three transactions, a set that holder maps onto itself is one cycle. *)
Cycles(waiters, to) == {c \in SUBSET waiters : c # {} /\ {to[t] : t \in c} = c}
Waiting(of) == {t \in Transaction : of[t] = "waiting"}
Known == {t \in Transaction : graph[t] # {}}
Youngest(c) == CHOOSE t \in c : \A u \in c : u <= t

Wait(t, u) ==
  /\ phase[t] = "working" /\ u # t /\ phase[u] # "ended"
  /\ phase' = [phase EXCEPT ![t] = "waiting"]
  /\ holder' = [holder EXCEPT ![t] = u]
  /\ existed' = existed \cup Cycles(Waiting(phase'), holder')
  /\ UNCHANGED <<decision, receipt, sent, graph, victims, elected, chosen>>

(* The statement gets its lock, or times out and the transaction continues. *)
Resume(t) ==
  /\ phase[t] = "waiting"
  /\ phase' = [phase EXCEPT ![t] = "resumed"]
  /\ UNCHANGED <<holder, decision, receipt, sent, graph, victims, elected, chosen, existed>>

End(t) ==
  /\ phase[t] \in {"working", "resumed", "failed"}
  /\ phase' = [phase EXCEPT ![t] = "ended"]
  /\ decision' = [decision EXCEPT ![t] = IF @ # "none" THEN @ ELSE IF phase[t] = "failed" THEN "abort" ELSE "commit"]
  /\ UNCHANGED <<holder, receipt, sent, graph, victims, elected, chosen, existed>>

(* A wrong edge is a wait that is reported although it has ended. *)
Observe(t) ==
  /\ phase[t] = "waiting" \/ (WrongEdges /\ holder[t] # 0)
  /\ sent' = [sent EXCEPT ![t] = {receipt[t]}]
  /\ UNCHANGED <<phase, holder, decision, receipt, graph, victims, elected, chosen, existed>>

ReceiveReport(t) ==
  /\ sent[t] # {}
  /\ graph' = [graph EXCEPT ![t] = IF Breaks("trusts the order of arrival") /\ t \in Known THEN {Known} ELSE sent[t]]
  /\ UNCHANGED <<phase, holder, decision, receipt, sent, victims, elected, chosen, existed>>

IsVictim(t) == t \in victims \/ (decision[t] = "abort" /\ ~Breaks("forgets its victims at an election"))

Respond(t) ==
  /\ t \in Known
  /\ receipt' = [receipt EXCEPT ![t] = Known]
  /\ phase' = [phase EXCEPT ![t] = IF @ = "waiting" /\ IsVictim(t) THEN "failed" ELSE @]
  /\ UNCHANGED <<holder, decision, sent, graph, victims, elected, chosen, existed>>

IsConfirmed(c) == Breaks("confirms at first sight") \/ \A t \in c : \E r \in graph[t] : c \subseteq r

ChooseVictim ==
  /\ \E c \in Cycles({t \in Known \ victims : decision[t] = "none"}, holder) :
       /\ IsConfirmed(c)
       /\ \E v \in IF Breaks("chooses any member") THEN c ELSE {Youngest(c)} :
            victims' = victims \cup {v} /\ chosen' = chosen \cup {v}
  /\ UNCHANGED <<phase, holder, decision, receipt, sent, graph, elected, existed>>

Abort(t) ==
  /\ t \in chosen
  /\ decision[t] = "none" \/ Breaks("aborts a victim that has committed")
  /\ decision' = [decision EXCEPT ![t] = "abort"]
  /\ UNCHANGED <<phase, holder, receipt, sent, graph, victims, elected, chosen, existed>>

(* The new leader has only the log, and accepts no receipt of its predecessor. *)
Elect ==
  /\ Election /\ ~elected /\ elected' = TRUE
  /\ victims' = {}
  /\ graph' = [t \in Transaction |-> {}]
  /\ receipt' = graph'
  /\ sent' = [t \in Transaction |-> IF sent[t] = {} THEN {} ELSE {{}}]
  /\ UNCHANGED <<phase, holder, decision, chosen, existed>>

Next ==
  \/ \E t \in Transaction : Resume(t) \/ End(t) \/ Observe(t) \/ ReceiveReport(t) \/ Respond(t) \/ Abort(t)
  \/ \E t, u \in Transaction : Wait(t, u)
  \/ ChooseVictim \/ Elect

(* No statement is required to time out. *)
Spec ==
  /\ Init /\ [][Next]_vars /\ WF_vars(ChooseVictim)
  /\ \A t \in Transaction : WF_vars(Observe(t)) /\ WF_vars(ReceiveReport(t)) /\ WF_vars(Respond(t))

(* S27 *)
VictimsHadACycle == \A v \in chosen : \E c \in existed : v \in c

(* S27 *)
OneVictim == \A c \in existed : Cardinality(c \cap chosen) <= 1

(* S1, R2: every branch follows the decision, so a wrong edge breaks atomicity only if it changes one. *)
DecisionsAreFinal == [][\A t \in Transaction : decision[t] # "none" => decision'[t] = decision[t]]_vars

(* L9 *)
EveryCycleIsBroken == <>[](Cycles(Waiting(phase), holder) = {})
=============================================================================
