------------------------------ MODULE Lockstep ------------------------------
(***************************************************************************)
(* The replication protocol of raft-core: durable terms and votes,         *)
(* asynchronous flushes, pre-vote and leadership transfer, the commit      *)
(* rule, joint consensus, and linearizable reads. ModelCheckTest checks it *)
(* with TLC, within small bounds.                                          *)
(*                                                                         *)
(* The model keeps no single messages. A leader's log only grows within    *)
(* its term, so each of its messages has a part of the longest log that it *)
(* had in that term. The variable `ledger' holds that log, and a follower  *)
(* may accept any part of it at any time. Replies work in the same way:    *)
(* `acked' and `echoed' hold the highest replies of a term, and `granted'  *)
(* the votes. The receiver may read them at any time, or never. So loss,   *)
(* delay, duplication and reordering need no state of their own.           *)
(*                                                                         *)
(* The model has no time either. Election timeouts and a leader's check of *)
(* its quorum may happen at any moment or never, and a voter may always    *)
(* ignore a candidate: safety must not depend on time. Nor must it depend  *)
(* on pre-votes, which may be out of date when a candidate counts them.    *)
(* With PreVotes = FALSE any voter may campaign, which covers all such     *)
(* cases.                                                                  *)
(*                                                                         *)
(* LockstepTrace checks whether a recorded run is a behavior of this       *)
(* model.                                                                  *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Server,      \* all that may ever be members
  Initial,     \* the voters at the first start
  Targets,     \* the sets of voters that a change may lead to
  MaxTerm,     \* bounds of the search
  MaxLength,
  MaxReads,
  MaxCrashes,
  PreVotes,    \* whether a candidacy needs a majority of pre-votes, given now, or a transfer
  Mutation     \* "none", or the mistake that a run must find

VARIABLES
  term,        \* [Server -> Nat], durable
  role,        \* [Server -> {"follower", "candidate", "leader"}]
  log,         \* [Server -> Seq(Entry)]
  flushed,     \* [Server -> Nat]: how much of the log survives a crash
  matched,     \* [Server -> Nat]: how far the log agrees with this term's leader's
  ledger,      \* [Term -> Seq(Entry)]: the longest log of the term's leader
  committed,   \* [Term -> Nat]: the commit index of the term's leader
  winner,      \* [Term -> Server \cup {Nobody}]
  granted,     \* [Term -> [Server -> SUBSET Server]]: for whom it voted, durable
  acked,       \* [Term -> [Server -> Nat]]: what it claimed to hold
  round,       \* [Term -> Nat]: read rounds begun
  echoed,      \* [Term -> [Server -> Nat]]
  read,        \* the read under way, or NoRead
  chosen,      \* the longest log whose writes were acknowledged to clients
  reads,       \* counters that bound the search
  crashes

vars == <<term, role, log, flushed, matched, ledger, committed, winner, granted, acked,
          round, echoed, read, chosen, reads, crashes>>

Nobody == "nobody"
NoRead == [term |-> 0, round |-> 0, index |-> 0, floor |-> 0, follower |-> Nobody]
Term == 1..MaxTerm

\* An entry is a command, or the members from here on (joint while `outgoing' is not empty).
Command(t) == [term |-> t, kind |-> "command", voters |-> {}, outgoing |-> {}]
Members(t, new, old) == [term |-> t, kind |-> "members", voters |-> new, outgoing |-> old]

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b
Prefix(s, n) == SubSeq(s, 1, n)
TermAt(s, i) == IF i = 0 THEN 0 ELSE s[i].term
LastTerm(s) == TermAt(s, Len(s))

\* A voter grants no vote to a candidate whose log is behind its own (3.6.1).
UpToDate(mine, theirs) ==
  \/ LastTerm(theirs) > LastTerm(mine)
  \/ LastTerm(theirs) = LastTerm(mine) /\ Len(theirs) >= Len(mine)

----------------------------------------------------------------------------
\* Quorums (4.3): while joint, a majority of each of the two sets.

MembersAt(s, n) ==
  LET places == {i \in 1..n : s[i].kind = "members"}
  IN IF places = {} THEN [voters |-> Initial, outgoing |-> {}, index |-> 0]
     ELSE LET i == CHOOSE j \in places : \A k \in places : k <= j
          IN [voters |-> s[i].voters, outgoing |-> s[i].outgoing, index |-> i]

CommitOf(s) == IF role[s] = "leader" THEN committed[term[s]] ELSE 0

\* A node uses a membership as soon as its log has it.
InForce(s) == MembersAt(log[s], Len(log[s]))

Majority(of, have) == 2 * Cardinality(of \cap have) > Cardinality(of)
Quorum(members, have) ==
  /\ Majority(members.voters, have)
  /\ \/ members.outgoing = {}
     \/ Mutation = "single quorum while joint"
     \/ Majority(members.outgoing, have)

----------------------------------------------------------------------------
Init ==
  /\ term = [s \in Server |-> 0]
  /\ role = [s \in Server |-> "follower"]
  /\ log = [s \in Server |-> <<>>]
  /\ flushed = [s \in Server |-> 0]
  /\ matched = [s \in Server |-> 0]
  /\ ledger = [t \in Term |-> <<>>]
  /\ committed = [t \in Term |-> 0]
  /\ winner = [t \in Term |-> Nobody]
  /\ granted = [t \in Term |-> [s \in Server |-> {}]]
  /\ acked = [t \in Term |-> [s \in Server |-> 0]]
  /\ round = [t \in Term |-> 0]
  /\ echoed = [t \in Term |-> [s \in Server |-> 0]]
  /\ read = NoRead
  /\ chosen = <<>>
  /\ reads = 0
  /\ crashes = 0

----------------------------------------------------------------------------
\* Elections (3.4, 3.6.1, 9.6, 3.10).

\* A majority has granted pre-votes, or the leader has requested the election.
MayCampaign(c) ==
  \/ ~PreVotes
  \/ Quorum(InForce(c), {f \in Server : term[f] <= term[c] /\ UpToDate(log[f], log[c])})
  \/ term[c] > 0 /\ winner[term[c]] \notin {Nobody, c}

\* A candidate's own vote counts once it is durable, which is at once in this model. The
\* candidate may be a leader that has just stepped down.
Campaign(c) ==
  /\ term[c] < MaxTerm
  /\ LET members == InForce(c) IN c \in members.voters \cup members.outgoing
  /\ MayCampaign(c)
  /\ term' = [term EXCEPT ![c] = @ + 1]
  /\ granted' = [granted EXCEPT ![term[c] + 1][c] = {c}]
  /\ role' = [role EXCEPT ![c] = "candidate"]
  /\ matched' = [matched EXCEPT ![c] = 0]
  /\ UNCHANGED <<log, flushed, ledger, committed, winner, acked, round, echoed, read, chosen,
                 reads, crashes>>

\* The candidates of a term are the servers that have voted for themselves.
Asked(t) == {c \in Server : c \in granted[t][c]}

\* One vote in a term, for the first request (3.4). A request may arrive after its election
\* is over. Such a vote has no effect, so the model does not compare the logs for it.
Vote(f, c, t) ==
  /\ f # c
  /\ c \in Asked(t)
  /\ t >= term[f]
  /\ granted[t][f] = {} \/ (Mutation = "forgets its vote" /\ c \notin granted[t][f])
  /\ \/ role[c] # "candidate" \/ term[c] # t
     \/ UpToDate(log[f], log[c]) \/ Mutation = "votes for outdated logs"
  /\ granted' = [granted EXCEPT ![t][f] = @ \cup {c}]
  /\ term' = [term EXCEPT ![f] = t]
  /\ matched' = [matched EXCEPT ![f] = IF t > term[f] THEN 0 ELSE @]
  /\ role' = [role EXCEPT ![f] = IF t > term[f] THEN "follower" ELSE @]
  /\ UNCHANGED <<log, flushed, ledger, committed, winner, acked, round, echoed, read, chosen,
                 reads, crashes>>

\* Any message of a later term raises the term (3.3).
Learn(s, t) ==
  /\ t > term[s]
  /\ Asked(t) # {}
  /\ term' = [term EXCEPT ![s] = t]
  /\ matched' = [matched EXCEPT ![s] = 0]
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ UNCHANGED <<log, flushed, ledger, committed, winner, granted, acked, round, echoed, read,
                 chosen, reads, crashes>>

\* The part of a changed log that is durable at once. A slow flush only delays messages, and
\* the model can delay all messages anyway. So slow flushes are modeled only in
\* configurations with crashes.
FlushedAtOnce(s, kept) == IF MaxCrashes = 0 THEN Len(log'[s]) ELSE kept

\* A leader begins with an entry of its own term.
Win(c) ==
  /\ role[c] = "candidate"
  /\ Len(log[c]) < MaxLength
  /\ Quorum(InForce(c), {f \in Server : c \in granted[term[c]][f]})
  /\ Assert(winner[term[c]] = Nobody, "a term has one leader (3.4, Election Safety)")
  /\ log' = [log EXCEPT ![c] = Append(@, Command(term[c]))]
  /\ ledger' = [ledger EXCEPT ![term[c]] = log'[c]]
  /\ winner' = [winner EXCEPT ![term[c]] = c]
  /\ role' = [role EXCEPT ![c] = "leader"]
  /\ flushed' = [flushed EXCEPT ![c] = FlushedAtOnce(c, @)]
  /\ UNCHANGED <<term, matched, committed, granted, acked, round, echoed, read, chosen,
                 reads, crashes>>

----------------------------------------------------------------------------
\* Replication (3.5, 3.6.2, 10.2).

Extend(l, entry) ==
  /\ role[l] = "leader"
  /\ Len(log[l]) < MaxLength
  /\ log' = [log EXCEPT ![l] = Append(@, entry)]
  /\ ledger' = [ledger EXCEPT ![term[l]] = log'[l]]
  /\ flushed' = [flushed EXCEPT ![l] = FlushedAtOnce(l, @)]
  /\ UNCHANGED <<term, role, matched, committed, winner, granted, acked, round, echoed,
                 read, chosen, reads, crashes>>

Propose(l) == Extend(l, Command(term[l]))

\* A follower acknowledges only durable entries.
Claim(t, f, holds, durable) ==
  [acked EXCEPT ![t][f] =
     Max(@, IF Mutation = "claims before the flush" THEN holds ELSE Min(holds, durable))]

\* A follower accepts any part of the log of the leader of term t, unless it is known to have
\* that part. It truncates its log only at an entry that conflicts (3.5).
Receive(f, t, prev, end) ==
  /\ t >= term[f]
  /\ winner[t] \notin {Nobody, f}
  /\ t > term[f] \/ role[f] # "follower" \/ end > matched[f]
  /\ prev <= Len(log[f])
  /\ \/ TermAt(log[f], prev) = TermAt(ledger[t], prev)
     \/ Mutation = "appends without the check"
  /\ LET sent == ledger[t]
         clash == {i \in (prev + 1)..Min(end, Len(log[f])) : log[f][i].term # sent[i].term}
         kept == IF clash = {} THEN Len(log[f])
                 ELSE (CHOOSE i \in clash : \A j \in clash : i <= j) - 1
         length == IF clash = {} THEN Max(end, Len(log[f])) ELSE end
         before == IF t > term[f] THEN 0 ELSE matched[f]
     IN /\ log' = [log EXCEPT ![f] =
              [i \in 1..length |-> IF i > prev /\ i <= end THEN sent[i] ELSE log[f][i]]]
        /\ flushed' = [flushed EXCEPT ![f] = FlushedAtOnce(f, Min(@, kept))]
        /\ matched' = [matched EXCEPT ![f] = Max(before, end)]
        /\ acked' = Claim(t, f, matched'[f], flushed'[f])
  /\ term' = [term EXCEPT ![f] = t]
  /\ role' = [role EXCEPT ![f] = "follower"]
  /\ UNCHANGED <<ledger, committed, winner, granted, round, echoed, read, chosen, reads, crashes>>

\* A leader appends during a flush, so a flush may cover only a part of its log.
Flush(s, upTo) ==
  /\ upTo \in (flushed[s] + 1)..Len(log[s])
  /\ flushed' = [flushed EXCEPT ![s] = upTo]
  /\ acked' = IF role[s] = "follower" /\ term[s] > 0
              THEN Claim(term[s], s, matched[s], upTo) ELSE acked
  /\ UNCHANGED <<term, role, log, matched, ledger, committed, winner, granted, round, echoed,
                 read, chosen, reads, crashes>>

Holds(l, s) ==
  IF s # l THEN acked[term[l]][s]
  ELSE IF Mutation = "leader counts unflushed" THEN Len(log[l]) ELSE flushed[l]

\* Only entries of the leader's own term commit by counting (3.6.2).
Commit(l) ==
  /\ role[l] = "leader"
  /\ \E i \in (CommitOf(l) + 1)..Len(log[l]) :
     /\ log[l][i].term = term[l]
     /\ Quorum(InForce(l), {s \in Server : Holds(l, s) >= i})
     /\ committed' = [committed EXCEPT ![term[l]] = i]
     /\ chosen' = IF i > Len(chosen) THEN Prefix(log[l], i) ELSE chosen
  /\ UNCHANGED <<term, role, log, flushed, matched, ledger, winner, granted, acked, round, echoed,
                 read, reads, crashes>>

----------------------------------------------------------------------------
\* Membership (4.3): joint consensus, one change at a time.

\* A leader knows the commit index only after it has committed in its own term (6.4, 3.6.2).
OwnTermCommitted(l) == CommitOf(l) > 0

Change(l, new) ==
  LET now == InForce(l) IN
  /\ now.outgoing = {}
  /\ new # now.voters
  /\ now.index <= CommitOf(l)
  /\ OwnTermCommitted(l)
  /\ Extend(l, Members(term[l], new, now.voters))

\* A new leader also completes a joint consensus that an earlier leader has begun.
FinishChange(l) ==
  LET now == InForce(l) IN
  /\ now.outgoing # {}
  /\ now.index <= CommitOf(l)
  /\ Extend(l, Members(term[l], now.voters, {}))

\* A leader that is no longer a voter steps down once that is committed (4.2.2).
Leave(l) ==
  /\ role[l] = "leader"
  /\ LET now == InForce(l) IN
     now.outgoing = {} /\ l \notin now.voters /\ now.index <= CommitOf(l)
  /\ role' = [role EXCEPT ![l] = "follower"]
  /\ UNCHANGED <<term, log, flushed, matched, ledger, committed, winner, granted, acked, round,
                 echoed, read, chosen, reads, crashes>>

----------------------------------------------------------------------------
\* Linearizable reads (6.4): a read waits for a round that begins after it.

Ask(l) ==
  /\ role[l] = "leader"
  /\ reads < MaxReads
  /\ OwnTermCommitted(l) \/ Mutation = "reads before the first commit"
  /\ LET t == term[l]
         r == IF Mutation = "joins the round under way" THEN round[t] ELSE round[t] + 1
     IN /\ read' = [term |-> t, round |-> r, index |-> CommitOf(l), floor |-> Len(chosen),
                    follower |-> Nobody]
        /\ round' = [round EXCEPT ![t] = Max(@, r)]
  /\ reads' = reads + 1
  /\ UNCHANGED <<term, role, log, flushed, matched, ledger, committed, winner, granted, acked,
                 echoed, chosen, crashes>>

\* A follower requests a read index from the leader of its term.
Request(f) ==
  /\ reads < MaxReads
  /\ \E t \in Term :
     /\ winner[t] \notin {Nobody, f}
     /\ t = term[f] \/ (Mutation = "ignores the term of a request" /\ t < term[f])
     /\ read' = [NoRead EXCEPT !.term = t, !.floor = Len(chosen), !.follower = f]
  /\ reads' = reads + 1
  /\ UNCHANGED <<term, role, log, flushed, matched, ledger, committed, winner, granted, acked,
                 round, echoed, chosen, crashes>>

\* The leader may answer the request without a round, if the two members are a quorum.
\* Otherwise the request waits for a round, like a read of the leader.
AnsweredAtOnce ==
  /\ read.follower # Nobody
  /\ LET l == winner[read.term] IN
     /\ role[l] = "leader"
     /\ term[l] = read.term
     /\ OwnTermCommitted(l)
     /\ Quorum(InForce(l), {l, read.follower})

\* A member that follows the leader of term t, or hears of it only now, echoes its latest round.
Echo(f, t) ==
  /\ winner[t] \notin {Nobody, f}
  /\ t >= term[f]
  /\ echoed[t][f] < round[t]
  /\ echoed' = [echoed EXCEPT ![t][f] = round[t]]
  /\ term' = [term EXCEPT ![f] = t]
  /\ role' = [role EXCEPT ![f] = "follower"]
  /\ matched' = [matched EXCEPT ![f] = IF t > term[f] THEN 0 ELSE @]
  /\ UNCHANGED <<log, flushed, ledger, committed, winner, granted, acked, round, read, chosen,
                 reads, crashes>>

Confirmed ==
  /\ read # NoRead
  /\ read.follower = Nobody
  /\ LET l == winner[read.term] IN
     /\ role[l] = "leader"
     /\ term[l] = read.term
     /\ Quorum(InForce(l), {l} \cup {f \in Server : echoed[read.term][f] >= read.round})

----------------------------------------------------------------------------
\* A crash keeps the flushed entries, and any prefix of the others.

Crash(s, kept) ==
  /\ crashes < MaxCrashes
  /\ kept \in flushed[s]..Len(log[s])
  /\ log' = [log EXCEPT ![s] = Prefix(@, kept)]
  /\ flushed' = [flushed EXCEPT ![s] = kept]
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ matched' = [matched EXCEPT ![s] = 0]
  /\ crashes' = crashes + 1
  /\ UNCHANGED <<term, ledger, committed, winner, granted, acked, round, echoed, read, chosen,
                 reads>>

----------------------------------------------------------------------------
Next ==
  \/ \E s \in Server :
       \/ Campaign(s) \/ Win(s)
       \/ Propose(s) \/ Commit(s) \/ \E upTo \in 1..MaxLength : Flush(s, upTo)
       \/ FinishChange(s) \/ Leave(s) \/ Ask(s) \/ Request(s)
       \/ \E new \in Targets : Change(s, new)
       \/ \E kept \in 0..MaxLength : Crash(s, kept)
       \/ \E t \in Term :
            \/ Learn(s, t)
            \/ \E c \in Server : Vote(s, c, t)
            \/ \E prev \in 0..Len(ledger[t]) : \E end \in prev..Len(ledger[t]) :
                 Receive(s, t, prev, end)
            \/ Echo(s, t)

Spec == Init /\ [][Next]_vars

----------------------------------------------------------------------------
\* Invariants.

LogMatching ==
  \A a, b \in Server : \A i \in 1..Min(Len(log[a]), Len(log[b])) :
    log[a][i].term = log[b][i].term => Prefix(log[a], i) = Prefix(log[b], i)

\* The leader of the latest term has all entries that clients saw committed (3.6.3).
LeaderCompleteness ==
  \A l \in Server :
    (role[l] = "leader" /\ \A t \in Term : t > term[l] => winner[t] = Nobody)
      => Len(log[l]) >= Len(chosen) /\ Prefix(log[l], Len(chosen)) = chosen

\* Each entry that a leader or a follower may apply is the committed one (3.6.3).
StateMachineSafety ==
  \A s \in Server :
    LET known == IF role[s] = "leader" THEN CommitOf(s)
                 ELSE IF term[s] = 0 THEN 0 ELSE Min(committed[term[s]], matched[s])
    IN \A i \in 1..known : i <= Len(chosen) /\ log[s][i] = chosen[i]

\* A confirmed read sees all writes that were acknowledged before it began (6.4).
ReadsAreCurrent ==
  /\ Confirmed => read.index >= read.floor
  /\ AnsweredAtOnce => committed[read.term] >= read.floor

Symmetry == Permutations(Server)
=============================================================================
