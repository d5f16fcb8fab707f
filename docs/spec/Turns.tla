------------------------------- MODULE Turns -------------------------------
(***************************************************************************)
(* The requests that take turns in one saga. Request 0 has begun it. Those *)
(* in Marking use marker branches, the others the commands Suspend and     *)
(* Resume. A message stays in the network, so it may arrive late or twice, *)
(* and a request may stop waiting for its response. The turn of a request  *)
(* in Failing may be cancelled at any time, even while it continues.       *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS Requests, Marking, Strangers, Failing, Broken

Request == 0..Requests
Breaks(rule) == Broken = rule

VARIABLES
  turn,      \* the number of the latest turn
  holder,    \* the request that got it
  suspended, \* whether that turn has ended
  ended,     \* the number of the branches suspended.n
  claims,    \* the number of the branches resumed.n
  phase,     \* each request: "idle", "claiming", "running" or "done"
  number,    \* the turn or marker that each request has asked for
  messages,  \* <<kind, request>>
  fence,     \* the number of the latest cancelled turn, or 0
  step,      \* each request's step: "none", "tried" or "cancelled"
  cancelled, \* the requests whose turn was cancelled
  deciders   \* the request that has committed or aborted the saga, if any

saga == <<turn, holder, suspended, ended, claims>>
failure == <<fence, step, cancelled, deciders>>
vars == <<saga, phase, number, messages, failure>>

Init ==
  /\ turn = 0 /\ holder = 0 /\ suspended = FALSE /\ ended = 0 /\ claims = 0 /\ messages = {}
  /\ phase = [r \in Request |-> IF r = 0 THEN "running" ELSE "idle"]
  /\ number = [r \in Request |-> 0]
  /\ fence = 0 /\ step = [r \in Request |-> "none"] /\ cancelled = {} /\ deciders = {}

IsCancelled == fence > 0 /\ fence = turn

\* A starter that counts markers is shown one for a suspension that has none.
Shown == IF suspended /\ ~Breaks("shows no marker") THEN claims + 1 ELSE ended
LooksSuspended(r) == IF r \in Marking THEN Shown > claims ELSE suspended

RequestResume(r) ==
  /\ phase[r] = "idle" /\ LooksSuspended(r)
  /\ number' = [number EXCEPT ![r] = IF r \in Marking THEN Shown ELSE turn + 1]
  /\ phase' = [phase EXCEPT ![r] = "claiming"]
  /\ messages' = messages \cup {<<"resume", r>>}
  /\ UNCHANGED saga

Start(r) ==
  /\ phase[r] = "claiming" /\ holder = r /\ ~suspended
  /\ phase' = [phase EXCEPT ![r] = "running"]
  /\ UNCHANGED <<saga, number, messages>>

\* A request also suspends a turn of which it does not know whether it got it. Markers cannot do that.
RequestSuspend(r) ==
  /\ phase[r] = "running" \/ (phase[r] = "claiming" /\ r \notin Marking)
  /\ phase' = [phase EXCEPT ![r] = "done"]
  /\ messages' = messages \cup {<<"suspend", r>>}
  /\ UNCHANGED <<saga, number>>

GrantTurn(r) == turn' = turn + 1 /\ holder' = r

Resume(r) ==
  /\ suspended /\ (number[r] = turn + 1 \/ Breaks("resumes any turn"))
  /\ GrantTurn(r) /\ suspended' = FALSE /\ UNCHANGED <<ended, claims>>

Suspend(r) ==
  /\ \/ /\ number[r] = turn \/ Breaks("suspends any turn")
        /\ ~IsCancelled \/ Breaks("suspends a cancelled turn")
        /\ holder = r \/ Breaks("suspends any turn") \/ Breaks("ignores the claim")
        /\ UNCHANGED <<turn, holder>>
     \/ suspended /\ number[r] = turn + 1 /\ GrantTurn(r) /\ ~Breaks("lets a resume overtake its suspend")
  /\ suspended' = TRUE /\ UNCHANGED <<ended, claims>>

MarkResumed(r) ==
  /\ number[r] = claims + 1 /\ (suspended \/ Breaks("accepts a marker at any time"))
  /\ GrantTurn(r) /\ suspended' = FALSE /\ claims' = number[r] /\ ended' = number[r]

MarkSuspended(r) ==
  /\ ended = number[r] /\ ended' = ended + 1 /\ suspended' = (suspended \/ holder = r)
  /\ UNCHANGED <<turn, holder, claims>>

Apply(r) ==
  /\ r \notin Strangers \/ Breaks("ignores the owner")
  /\ \/ <<"resume", r>> \in messages /\ IF r \in Marking THEN MarkResumed(r) ELSE Resume(r)
     \/ <<"suspend", r>> \in messages /\ IF r \in Marking THEN MarkSuspended(r) ELSE Suspend(r)
  /\ UNCHANGED <<phase, number, messages>>

\* A request enlists a step, or ends by deciding the saga. Both messages name its turn.
Send(r) ==
  /\ r \in Failing /\ phase[r] = "running"
  /\ \/ messages' = messages \cup {<<"enlist", r>>} /\ UNCHANGED phase
     \/ messages' = messages \cup {<<"decide", r>>} /\ phase' = [phase EXCEPT ![r] = "done"]
  /\ UNCHANGED <<saga, number, failure>>

Enlist(r) ==
  /\ <<"enlist", r>> \in messages /\ step[r] = "none"
  /\ number[r] > fence \/ Breaks("enlists for a cancelled turn")
  /\ step' = [step EXCEPT ![r] = "tried"] /\ UNCHANGED <<saga, fence, cancelled, deciders>>

Decide(r) ==
  /\ <<"decide", r>> \in messages
  /\ number[r] > fence \/ Breaks("lets a cancelled turn decide")
  /\ deciders' = {r} /\ UNCHANGED <<saga, fence, step, cancelled>>

\* By its request after an exception, or by the leader after silence.
CancelTurn ==
  /\ holder \in Failing /\ ~suspended /\ ~IsCancelled
  /\ fence' = turn /\ cancelled' = cancelled \cup {holder} /\ UNCHANGED <<saga, step, deciders>>

CancelStep ==
  /\ IsCancelled /\ step[holder] = "tried"
  /\ step' = [step EXCEPT ![holder] = "cancelled"] /\ UNCHANGED <<saga, fence, cancelled, deciders>>

EndCancellation ==
  /\ IsCancelled /\ (step[holder] # "tried" \/ Breaks("suspends before the cancels"))
  /\ suspended' = TRUE /\ UNCHANGED <<turn, holder, ended, claims, failure>>

Next ==
  /\ deciders = {}
  /\ \/ (\E r \in Request : RequestResume(r) \/ Start(r) \/ RequestSuspend(r) \/ Apply(r)) /\ UNCHANGED failure
     \/ \E r \in Request : Send(r)
     \/ /\ CancelTurn \/ CancelStep \/ EndCancellation \/ \E r \in Request : Enlist(r) \/ Decide(r)
        /\ UNCHANGED <<phase, number, messages>>
Spec == Init /\ [][Next]_vars

OneAtATime == \A r \in Request \ cancelled : phase[r] = "running" => holder = r /\ ~suspended
OnlyTheOwner == holder \notin Strangers
EveryVersionCanResume == suspended => \A r \in Request : LooksSuspended(r)
\* Once a request has left, its suspend frees the saga, whatever has become of its resume.
NoLostTurn ==
  \A r \in Request \ (Marking \cup Strangers \cup cancelled) :
    (phase[r] = "done" /\ (number[r] = turn + 1 \/ (holder = r /\ ~suspended)))
      => ENABLED (Suspend(r) /\ UNCHANGED <<phase, number, messages, failure>>)
CancelledTurnsLeaveNothing ==
  \A r \in cancelled : r \notin deciders /\ (step[r] = "tried" => holder = r /\ ~suspended)
=============================================================================
