------------------------------- MODULE Locks -------------------------------
(***************************************************************************)
(* Transaction locks and timed locks. The log orders all commands, so each *)
(* is one step. Time is left out: a wait, a ttl or a deadline may end at   *)
(* any step. Every party acquires once, and a timed holder may write at    *)
(* any later time, like a process that was paused.                         *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS Transaction, Job, Name, Broken

Party == Transaction \cup Job
Nobody == "nobody"
Breaks(rule) == Broken = rule

VARIABLES
  phase,    \* of each party: "new", "waiting", "working", "committing", "done"
  wants,    \* the names that each party requested
  holder,   \* of each name
  queue,    \* the waiting parties, in order of arrival
  counter,  \* the last token; a restore reverts it to a backup
  floor,    \* a restore raises it above every token of the lost cluster
  token,    \* the token that each party was granted, or 0
  grants,   \* history: all parties in the order of their grants
  written   \* history: the jobs whose writes the fenced resource accepted

vars == <<phase, wants, holder, queue, counter, floor, token, grants, written>>

Init ==
  /\ phase = [p \in Party |-> "new"]
  /\ wants = [p \in Party |-> {}]
  /\ holder = [n \in Name |-> Nobody]
  /\ queue = <<>> /\ grants = <<>> /\ written = <<>>
  /\ counter = 0 /\ floor = 0
  /\ token = [p \in Party |-> 0]

Without(p) == SelectSeq(queue, LAMBDA q : q # p)
Released(p) == [n \in Name |-> IF holder[n] = p THEN Nobody ELSE holder[n]]
Share(p, q) == wants[p] \cap wants[q] # {}
Place(p, list) == CHOOSE i \in DOMAIN list : list[i] = p
Max(a, b) == IF a > b THEN a ELSE b

(* All jobs guard the same resource, with the same name. *)
Request(p) ==
  /\ phase[p] = "new"
  /\ \E names \in IF p \in Job THEN {{CHOOSE n \in Name : TRUE}} ELSE (SUBSET Name) \ {{}} :
       wants' = [wants EXCEPT ![p] = names]
  /\ phase' = [phase EXCEPT ![p] = "waiting"]
  /\ queue' = Append(queue, p)
  /\ UNCHANGED <<holder, counter, floor, token, grants, written>>

Grant(p) ==
  /\ phase[p] = "waiting"
  /\ IF Breaks("grants some of the locks")
       THEN \E n \in wants[p] : holder[n] = Nobody
       ELSE \A n \in wants[p] : holder[n] = Nobody
  /\ Breaks("passes the queue") \/ \A i \in 1..Place(p, queue) - 1 : ~Share(queue[i], p)
  /\ holder' = [n \in Name |-> IF n \in wants[p] /\ holder[n] = Nobody THEN p ELSE holder[n]]
  /\ counter' = Max(counter, floor) + 1
  /\ token' = [token EXCEPT ![p] = counter']
  /\ phase' = [phase EXCEPT ![p] = "working"]
  /\ queue' = Without(p)
  /\ grants' = Append(grants, p)
  /\ UNCHANGED <<wants, floor, written>>

StopWaiting(p) ==
  /\ phase[p] = "waiting"
  /\ phase' = [phase EXCEPT ![p] = "done"]
  /\ queue' = Without(p)
  /\ UNCHANGED <<wants, holder, counter, floor, token, grants, written>>

(* The decision to commit. The databases do not show the writes yet. *)
Decide(t) ==
  /\ phase[t] = "working"
  /\ phase' = [phase EXCEPT ![t] = "committing"]
  /\ holder' = IF Breaks("releases at the decision") THEN Released(t) ELSE holder
  /\ UNCHANGED <<wants, queue, counter, floor, token, grants, written>>

(* The last acknowledgement of a commit, or the release or expiry of a timed lock. *)
Finish(p) ==
  /\ phase[p] = IF p \in Job THEN "working" ELSE "committing"
  /\ phase' = [phase EXCEPT ![p] = "done"]
  /\ holder' = Released(p)
  /\ UNCHANGED <<wants, queue, counter, floor, token, grants, written>>

PassDeadline(t) ==
  /\ phase[t] = "working"
  /\ phase' = IF Breaks("releases an overdue holder without aborting") THEN phase ELSE [phase EXCEPT ![t] = "done"]
  /\ holder' = Released(t)
  /\ UNCHANGED <<wants, queue, counter, floor, token, grants, written>>

Write(j) ==
  /\ token[j] > 0 /\ \A i \in DOMAIN written : written[i] # j
  /\ Breaks("ignores the token") \/ \A i \in DOMAIN written : token[written[i]] <= token[j]
  /\ written' = Append(written, j)
  /\ UNCHANGED <<phase, wants, holder, queue, counter, floor, token, grants>>

(* One restore, from a backup that has every open decision and none of the grants. *)
Restore ==
  /\ floor = 0 /\ counter > 0
  /\ floor' = IF Breaks("restores the counter alone") THEN 1 ELSE 10
  /\ counter' = 0
  /\ phase' = [p \in Party |-> IF phase[p] \in {"waiting", "working"} THEN "done" ELSE phase[p]]
  /\ holder' = [n \in Name |-> IF holder[n] # Nobody /\ phase[holder[n]] = "committing" THEN holder[n] ELSE Nobody]
  /\ queue' = <<>>
  /\ UNCHANGED <<wants, token, grants, written>>

Next ==
  \/ \E p \in Party : Request(p) \/ Grant(p) \/ StopWaiting(p) \/ Finish(p)
  \/ \E t \in Transaction : Decide(t) \/ PassDeadline(t)
  \/ \E j \in Job : Write(j)
  \/ Restore

Spec == Init /\ [][Next]_vars

Busy(p) == phase[p] \in {"working", "committing"}

(* S26, R11: no party works while another with a common lock may still write, or has writes that are not visible. *)
Isolation == \A p, q \in Party : p # q /\ Busy(p) /\ Busy(q) => ~Share(p, q)

(* R12 *)
TokensGrow == \A i, j \in DOMAIN grants : i < j => token[grants[i]] < token[grants[j]]

(* R12: the resource never accepts a write of an earlier holder after that of a later one. *)
Fenced == \A i, j \in DOMAIN written : i < j => Place(written[i], grants) < Place(written[j], grants)

(* R13 *)
InOrder ==
  [][\A i, j \in DOMAIN queue : i < j /\ Share(queue[i], queue[j]) => phase'[queue[j]] # "working"]_vars
=============================================================================
