package io.lockstep.raft.core;

import static io.lockstep.raft.core.PlantedParts.with;
import static io.lockstep.raft.core.PlantedParts.withElections;
import static io.lockstep.raft.core.PlantedParts.withFollower;
import static io.lockstep.raft.core.PlantedParts.withMemberships;
import static io.lockstep.raft.core.PlantedParts.withReads;
import static io.lockstep.raft.core.PlantedParts.withReconfiguration;
import static io.lockstep.raft.core.PlantedParts.withReplication;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.node.CoreFactory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rules of the protocol with one mistake each, for the simulator to find. */
public final class PlantedRules {
  private PlantedRules() {}

  /** Counts answers instead of voters, so a duplicate message counts as a second vote. */
  public static CoreFactory votesCountedTwice() {
    return with(
        new ComponentFactory() {
          @Override
          Votes votes(Membership membership) {
            return new Votes(membership) {
              private int granted;

              @Override
              VoteResult record(NodeId voter, boolean yes) {
                granted += yes ? 1 : 0;
                return VoteResult.of(membership.voters().size(), granted, 0);
              }
            };
          }
        });
  }

  /** Raises its term without asking first whether it could win. */
  public static CoreFactory campaignsWithoutPreVote() {
    return with(
        new ComponentFactory() {
          @Override
          Votes preVotes(Membership membership) {
            return new Votes(membership) {
              @Override
              VoteResult record(NodeId voter, boolean yes) {
                return VoteResult.WON;
              }
            };
          }
        });
  }

  /** After stepping down, reports a proposal as lost if the next commit does not include it. */
  public static CoreFactory notYetCommittedIsLost() {
    return with(
        new ComponentFactory() {
          @Override
          ProposalsAfterStepDown undecided(RaftContext member) {
            return new ProposalsAfterStepDown(member) {
              @Override
              @Nullable Outcome decided(EntryId entry) {
                Outcome outcome = super.decided(entry);
                return outcome == null ? new Outcome.NotLeader(null) : outcome;
              }
            };
          }
        });
  }

  /** Votes again in a term in which it has voted. */
  public static CoreFactory twoVotesInOneTerm() {
    return withElections((member, seed) ->
        new LeaderElection(member, seed) {
          @Override
          boolean mayVoteFor(NodeId candidate) {
            return true;
          }
        });
  }

  /** Votes for a candidate whose log is behind its own. */
  public static CoreFactory votesForOutdatedLogs() {
    return withElections((member, seed) ->
        new LeaderElection(member, seed) {
          @Override
          boolean upToDate(EntryId candidatesLast) {
            return true;
          }
        });
  }

  /** Votes and campaigns although it has lost entries that it may have acknowledged. */
  public static CoreFactory votesUnderRepair() {
    return withElections((member, seed) ->
        new LeaderElection(member, seed) {
          @Override
          boolean canVote() {
            return true;
          }
        });
  }

  /**
   * A node that joined later votes by the founders' membership, before its log shows that it was
   * added.
   */
  public static CoreFactory foundersListLetsJoinedAct() {
    return withElections((member, seed) ->
        new LeaderElection(member, seed) {
          @Override
          boolean canVote() {
            return !member.repair.active();
          }
        });
  }

  /** During a repair, acknowledges entries that it has lost but the leader believes it has. */
  public static CoreFactory claimsWhatItLost() {
    return withFollower((member, leader) ->
        new Follower(member, leader) {
          @Override
          void heartbeat(Message.Heartbeat message) {
            super.heartbeat(message);
            if (member.repair.active()) {
              long believed = message.commit();
              member.send(leader, new Message.Appended(member.term(), believed, 0));
            }
          }
        });
  }

  /** Commits an entry of an earlier term because a majority holds it. */
  public static CoreFactory commitsOldTermsByCounting() {
    return withReplication(member ->
        new Replication(member) {
          @Override
          boolean mayCommit(long index) {
            return true;
          }
        });
  }

  /** Counts its own copy of an entry before it is on its disk. */
  public static CoreFactory leaderCountsUnflushed() {
    return withReplication(member ->
        new Replication(member) {
          @Override
          long ownMatch() {
            return member.log.lastIndex();
          }
        });
  }

  /** Confirms a read round that no peer has answered. */
  public static CoreFactory roundsConfirmThemselves() {
    return withReplication(member ->
        new Replication(member) {
          @Override
          long quorumRound() {
            return Long.MAX_VALUE;
          }
        });
  }

  /** Appends entries if the previous index exists, without comparing the previous term. */
  public static CoreFactory appendsWithoutPreviousCheck() {
    return withFollower((member, leader) ->
        new Follower(member, leader) {
          @Override
          boolean holdsPrevious(EntryId previous) {
            return previous.index() <= member.log.lastIndex();
          }
        });
  }

  /** Reports entries to the leader as stored before they are on the disk. */
  public static CoreFactory repliesBeforeFlush() {
    return withFollower((member, leader) ->
        new Follower(member, leader) {
          private long end;

          @Override
          void append(Message.Append message) {
            end = message.previous().index() + message.entries().size();
            super.append(message);
          }

          @Override
          long durableMatch() {
            return Math.min(end, member.log.lastIndex());
          }
        });
  }

  /** Sends its vote before the vote is on its disk. */
  public static CoreFactory votesBeforeFlush() {
    return with(
        new ComponentFactory() {
          @Override
          Outbox outbox(HardState durable) {
            return new Outbox(durable) {
              @Override
              boolean maySend() {
                return true;
              }
            };
          }
        });
  }

  /** Serves reads before it has committed an entry of its own term. */
  public static CoreFactory readsBeforeFirstCommit() {
    return withReads((term, lease) ->
        new LeaderReads(term, lease) {
          @Override
          boolean mayServe() {
            return true;
          }
        });
  }

  /**
   * Answers a follower's read index request without a read round, even if the leader and that
   * follower are not a quorum.
   */
  public static CoreFactory everyRequestConfirms() {
    return withReplication(member ->
        new Replication(member) {
          @Override
          boolean isQuorumWith(Peer other) {
            return true;
          }
        });
  }

  /** Confirms a read with the timestamp of the last entry instead of the current cluster time. */
  public static CoreFactory confirmsTheLastStamp() {
    return withReads((term, lease) ->
        new LeaderReads(term, lease) {
          @Override
          long clusterTimeMillis() {
            return term.member().log.lastStampMillis();
          }
        });
  }

  /** Serves a read before its read index is applied. */
  public static CoreFactory readsBeforeApply() {
    return with(
        new ComponentFactory() {
          @Override
          ConfirmedReads readers(RaftLog log, Outbox outbox) {
            return new ConfirmedReads(log, outbox) {
              @Override
              boolean servable(long index) {
                return true;
              }
            };
          }
        });
  }

  /** Restarts cluster time at zero when it becomes leader. */
  public static CoreFactory newLeaderRestartsTime() {
    return with(
        new ComponentFactory() {
          @Override
          ClusterClock clock(RaftContext member) {
            return new ClusterClock(member.heartbeatNanos) {
              @Override
              void start(long lastStampMillis, long nowNanos) {
                super.start(0, nowNanos);
              }
            };
          }
        });
  }

  /** Uses a membership only once it is committed. */
  public static CoreFactory membershipAtCommit() {
    return withMemberships((index, base, entries) ->
        new MembershipHistory(index, base, entries) {
          @Override
          MembershipView view(NodeId self, long committed) {
            MembershipView real = super.view(self, committed);
            return new MembershipView(
                real.index(),
                real.possible().getFirst(),
                real.committed(),
                real.possible(),
                real.peers());
          }
        });
  }

  /** Keeps using a membership after its entry was truncated. */
  public static CoreFactory truncationKeepsMembership() {
    return withMemberships((index, base, entries) ->
        new MembershipHistory(index, base, entries) {
          @Override
          void truncateFrom(long from) {}
        });
  }

  /** Requires only a majority of the new voters during joint consensus. */
  public static CoreFactory oneQuorumWhileJoint() {
    return with(
        new ComponentFactory() {
          @Override
          VoterQuorum quorum(RaftContext member, List<Peer> peers) {
            return new VoterQuorum(member.self, member.membership().voters(), List.of(), peers);
          }

          @Override
          Votes votes(Membership membership) {
            return new Votes(membership.settled());
          }
        });
  }

  /** Counts learners as voters for commits, reads and leadership. */
  public static CoreFactory learnersCount() {
    return with(
        new ComponentFactory() {
          @Override
          VoterQuorum quorum(RaftContext member, List<Peer> peers) {
            Membership now = member.membership();
            List<NodeId> voters = new ArrayList<>(now.voters());
            now.learners().forEach(learner -> voters.add(learner.id()));
            return new VoterQuorum(member.self, voters, now.outgoing(), peers);
          }
        });
  }

  /** Stays leader after it was removed. */
  public static CoreFactory removedLeaderGoesOn() {
    return withReconfiguration((term, proposals) ->
        new Reconfiguration(term, proposals) {
          @Override
          boolean mustLeave() {
            return false;
          }
        });
  }

  /** Changes voters in one step, even before an entry of its term is committed (Ongaro 2015). */
  public static CoreFactory votersChangeAtOnce() {
    return withReconfiguration((term, proposals) ->
        new Reconfiguration(term, proposals) {
          @Override
          boolean established() {
            return true;
          }

          @Override
          Membership after(MembershipChange change) {
            return super.after(change).settled();
          }
        });
  }

  /** Reports a snapshot to the leader as installed while it is still being installed. */
  public static CoreFactory claimsASnapshotTooEarly() {
    return with(
        new ComponentFactory() {
          private long arriving;

          @Override
          Snapshots snapshots(RaftContext member) {
            return new Snapshots(member) {
              @Override
              void received(SnapshotMeta meta) {
                super.received(meta);
                arriving = meta.last().index();
              }
            };
          }

          @Override
          Follower follower(RaftContext member, NodeId leader) {
            return new Follower(member, leader) {
              @Override
              void heartbeat(Message.Heartbeat message) {
                super.heartbeat(message);
                if (member.snapshots.restoring()) {
                  member.send(leader, new Message.Appended(member.term(), arriving, 0));
                }
              }
            };
          }
        });
  }

  /**
   * Keeps the entries after an installed snapshot if the log is long enough, without comparing
   * terms.
   */
  public static CoreFactory installKeepsAConflictingSuffix() {
    return with(
        new ComponentFactory() {
          @Override
          Snapshots snapshots(RaftContext member) {
            return new Snapshots(member) {
              @Override
              boolean keepsLog(EntryId last) {
                return last.index() <= member.log.lastIndex();
              }
            };
          }
        });
  }

  /** Restarts cluster time at zero if it has a snapshot and no entries. */
  public static CoreFactory timeRestartsAfterASnapshot() {
    return with(
        new ComponentFactory() {
          @Override
          RaftLog log(RecoveredLog recovered, RaftOptions options) {
            return new RaftLog(recovered, options.tailBytesMax()) {
              @Override
              long lastStampMillis() {
                return last().equals(start()) ? 0 : super.lastStampMillis();
              }
            };
          }
        });
  }
}
