-------------------------------- MODULE Cuts --------------------------------
(***************************************************************************)
(* One consistent read of two databases. Each of two clusters commits one  *)
(* transaction, which has the cluster's name and writes to both databases. *)
(* The gate is left out: a commit may be appended at any time, as if every *)
(* gate could expire. A step that is not enabled is a read that fails.     *)
(* A leader need not know that a participant uses a database: it may have  *)
(* deregistered. The exporter then finds the prepared branch.              *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANT Broken

Cluster == {"west", "east"}
Database == {"a", "b"}
Breaks(rule) == Broken = rule
Gated == IF Breaks("gates one cluster") THEN {"west"} ELSE Cluster

VARIABLES
  known,    \* the databases whose writers the leaders know
  entry,    \* each decision at the leader: "none", "appended", "committed", "applied",
            \* or "successor" if another leader has committed it unnoticed
  visible,  \* the transactions that each database shows
  stage,    \* of each leader: "idle", "closed", "drained", "opened", "valid"
  first,    \* the decisions that were in their leader's log when it closed its gate
  last,     \* the same when it opened the gate
  handle,   \* the content that each handle stands for, as {content} or {}
  export,   \* the content under the handle's export name, likewise
  earlier,  \* history: the transactions that were decided when the read began
  seen      \* history: the result of every call

cut == <<stage, first, last, earlier>>
snapshots == <<handle, export, seen>>
vars == <<known, entry, visible, cut, snapshots>>

Decided == {c \in Cluster : entry[c] \in {"committed", "applied", "successor"}}
InLog == {c \in Cluster : entry[c] \in {"appended", "committed", "applied"}}
Applied == {c \in Cluster : entry[c] = "applied"}
Advance(c, from, to) == stage[c] = from /\ stage' = [stage EXCEPT ![c] = to]

Init ==
  /\ known \in SUBSET Database
  /\ entry = [c \in Cluster |-> "none"]
  /\ stage = [c \in Cluster |-> "idle"]
  /\ visible = [d \in Database |-> {}]
  /\ handle = [d \in Database |-> {}]
  /\ export = handle
  /\ first = {} /\ last = {} /\ earlier = {} /\ seen = {}

Replicate(c) ==
  /\ \E step \in {<<"none", "appended">>, <<"appended", "committed">>,
                  <<"committed", "applied">>, <<"none", "successor">>} :
       entry[c] = step[1] /\ entry' = [entry EXCEPT ![c] = step[2]]
  /\ UNCHANGED <<visible, cut, snapshots>>

\* A follower may apply a decision, and return it, before the leader does.
CommitBranch(d) ==
  /\ \E c \in Decided : visible' = [visible EXCEPT ![d] = @ \cup {c}]
  /\ UNCHANGED <<entry, cut, snapshots>>

Close(c) ==
  /\ Advance(c, "idle", "closed")
  /\ first' = first \cup ({c} \cap InLog)
  /\ earlier' = IF \A g \in Gated : stage[g] = "idle" THEN Decided ELSE earlier
  /\ UNCHANGED <<entry, visible, last, snapshots>>

Drain(c) ==
  /\ Advance(c, "closed", "drained")
  /\ Breaks("skips the entries in flight") \/ (c \in first => c \in Applied)
  /\ Breaks("skips the drain") \/ (c \in Applied => \A d \in known : c \in visible[d])
  /\ UNCHANGED <<entry, visible, first, last, earlier, snapshots>>

Export(d) ==
  /\ \A c \in Gated : stage[c] = "drained"
  /\ handle[d] = {}
  /\ Breaks("ignores other participants") \/ d \in known \/ Decided \subseteq visible[d]
  /\ handle' = [handle EXCEPT ![d] = {visible[d]}]
  /\ export' = [export EXCEPT ![d] = {visible[d]}]
  /\ UNCHANGED <<entry, visible, cut, seen>>

Open(c) ==
  /\ Advance(c, "drained", "opened")
  /\ \A d \in Database : handle[d] # {}
  /\ last' = last \cup ({c} \cap IF Breaks("checks only applied entries") THEN Applied ELSE InLog)
  /\ UNCHANGED <<entry, visible, first, earlier, snapshots>>

Validate(c) ==
  /\ Advance(c, "opened", "valid")
  /\ Breaks("skips the log check") \/ c \notin last \ first
  /\ Breaks("skips the leadership check") \/ entry[c] # "successor"
  /\ UNCHANGED <<entry, visible, first, last, earlier, snapshots>>

IsValid == \A c \in Gated : stage[c] = "valid"

\* The database restarts, and a later export gets the same name. Only reads can notice.
ReuseName(d) ==
  /\ IsValid
  /\ export' = [export EXCEPT ![d] = {visible[d]}]
  /\ UNCHANGED <<entry, visible, cut, handle, seen>>

Read(d) ==
  /\ IsValid
  /\ Breaks("ignores the hash") \/ export[d] = handle[d]
  /\ seen' = seen \cup IF Breaks("rereads current data") /\ seen # {} THEN {visible[d]} ELSE export[d]
  /\ UNCHANGED <<entry, visible, cut, handle, export>>

Next ==
  \/ \E c \in Cluster : Replicate(c)
  \/ \E c \in Gated : Close(c) \/ Drain(c) \/ Open(c) \/ Validate(c)
  \/ \E d \in Database : CommitBranch(d) \/ Export(d) \/ ReuseName(d) \/ Read(d)

Spec == Init /\ [][Next /\ UNCHANGED known]_vars

\* S28: all calls see the same transactions, including those decided before the read.
ConsistentRead == Cardinality(seen) <= 1 /\ \A content \in seen : earlier \subseteq content
=============================================================================
