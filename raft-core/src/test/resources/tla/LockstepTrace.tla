--------------------------- MODULE LockstepTrace ---------------------------
(***************************************************************************)
(* Checks whether a run of the real code, which the simulator has          *)
(* recorded, is a behavior of the model. Each record has the state of one  *)
(* node after a change. The model explains the record if its actions at    *)
(* that node lead to this state. Messages are not recorded: the model must *)
(* be able to have sent them.                                              *)
(*                                                                         *)
(* At most one sequence of actions leads from a record to the next, so a   *)
(* trace needs one state for each action. A trace ends at the first record *)
(* without an explanation. The output shows how far each trace got.        *)
(***************************************************************************)
EXTENDS Lockstep, Recorded

VARIABLES
  trace,       \* which of the recorded ones
  done,        \* how many of its steps are explained
  known        \* [Server -> Nat]: how much each node has known to be committed

allVars == <<vars, trace, done, known>>

\* A variable, because TLC would evaluate all of `Traces' again at each use.
ASSUME TLCSet(1, Traces)
Steps(n) == TLCGet(1)[n]

TermOfLast(terms) == IF terms = <<>> THEN 0 ELSE terms[Len(terms)]
Terms(entries) == TLCEval([i \in 1..Len(entries) |-> entries[i].term])
IsPrefix(short, long) == Len(short) <= Len(long) /\ Prefix(long, Len(short)) = short

\* The length of the common prefix of two sequences.
Common(a, b) ==
  LET shorter == Min(Len(a), Len(b))
      parted == {n \in 1..shorter : a[n] # b[n]}
  IN IF parted = {} THEN shorter ELSE (CHOOSE n \in parted : \A m \in parted : n <= m) - 1

----------------------------------------------------------------------------
\* Whether the model agrees with the record of node s.

VoteOf(s, t) == IF t = 0 THEN {} ELSE granted[t][s]
VoteAgrees(s, step) == VoteOf(s, step.term) = step.vote

\* The model does not step down within a term: its candidate or leader just stays idle.
RoleAgrees(s, step) == step.role \in {"follower", role[s]}

\* The model counts only commits in a leader's own term. Before the first one, the leader's
\* commit index must not be higher than that of earlier terms.
CommitAgrees(s, step) ==
  /\ Terms(Prefix(chosen, Min(Len(step.committed), Len(chosen)))) = step.committed
  /\ step.role = "leader" =>
       IF TermOfLast(step.committed) = term[s]
       THEN committed[term[s]] = Len(step.committed)
       ELSE committed[term[s]] = 0 /\ known[s] = Len(step.committed)

\* A node acknowledges only durable entries.
Held(s, step) == step.holds = 0 \/ acked[step.saidIn][s] >= step.holds
Voted(s, step) == step.votes = {} \/ step.votes \subseteq granted[step.saidIn][s]

Agrees(s, step) ==
  /\ term[s] = step.term
  /\ VoteAgrees(s, step)
  /\ RoleAgrees(s, step)
  /\ Terms(log[s]) = step.log
  /\ flushed[s] = step.flushed
  /\ CommitAgrees(s, step)
  /\ Held(s, step)
  /\ Voted(s, step)

----------------------------------------------------------------------------
\* The action that brings the model closer to the record of node s.

Receives(s, prev, end) ==
  /\ term[s] > 0
  /\ end <= Len(ledger[term[s]])
  /\ Receive(s, term[s], prev, end)

Decides(s, step) ==
  IF step.vote = {} THEN Learn(s, step.term)
  ELSE IF step.vote # {s} THEN \E c \in step.vote : Vote(s, c, step.term)
  ELSE IF term[s] + 1 < step.term THEN Learn(s, step.term - 1)
  ELSE term[s] + 1 = step.term /\ Campaign(s)

Grows(s, step) ==
  IF step.role # "leader" THEN Receives(s, Common(Terms(log[s]), step.log), Len(step.log))
  ELSE IF role[s] # "leader" THEN winner[term[s]] = Nobody /\ Win(s)
  ELSE Len(log[s]) < Len(step.log) /\ Propose(s)

Approaches(s, step) ==
  IF term[s] # step.term \/ ~VoteAgrees(s, step) THEN Decides(s, step)
  ELSE IF ~RoleAgrees(s, step) \/ Terms(log[s]) # step.log THEN Grows(s, step)
  ELSE IF flushed[s] # step.flushed THEN Flush(s, step.flushed)
  ELSE IF ~Held(s, step) THEN step.saidIn = term[s] /\ Receives(s, step.holds, step.holds)
  ELSE Commit(s) /\ committed'[term[s]] = Len(step.committed)

Explained(s, step) ==
  /\ done' = done + 1
  /\ known' = [known EXCEPT ![s] = Len(step.committed)]
  /\ PrintT(<<"explained", trace, done'>>)

\* The node's last steps before a crash may show only on its disk: a term, a vote, and
\* appended entries. The disk may have only the first of these entries, or only the
\* truncation before them.
Returns(s, step) ==
  IF term[s] # step.term \/ ~VoteAgrees(s, step) THEN Decides(s, step) /\ UNCHANGED <<done, known>>
  ELSE IF ~IsPrefix(step.log, Terms(log[s]))
  THEN Receives(s, Common(Terms(log[s]), step.log), Len(step.log)) /\ UNCHANGED <<done, known>>
  ELSE IF Len(step.log) < flushed[s]
  THEN Receives(s, Len(step.log), Len(step.log) + 1) /\ UNCHANGED <<done, known>>
  ELSE Crash(s, Len(step.log)) /\ Explained(s, step)

Explain ==
  /\ done < Len(Steps(trace))
  /\ LET step == Steps(trace)[done + 1]
         s == step.node
     IN IF step.returns THEN Returns(s, step)
        ELSE IF Agrees(s, step) THEN UNCHANGED vars /\ Explained(s, step)
        ELSE Approaches(s, step) /\ UNCHANGED <<done, known>>
  /\ UNCHANGED trace

TraceInit ==
  /\ Init
  /\ trace \in DOMAIN Traces
  /\ done = 0
  /\ known = [s \in Server |-> 0]

TraceSpec == TraceInit /\ [][Explain]_allVars
=============================================================================
