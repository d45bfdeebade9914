package io.lockstep.raft.sim;

import io.lockstep.raft.Entry;
import io.lockstep.raft.HardState;
import io.lockstep.raft.core.PlantedLeases;
import io.lockstep.raft.core.PlantedRules;
import io.lockstep.raft.journal.AppendableSegment;
import io.lockstep.raft.journal.Segment;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.node.CoreFactory;
import io.lockstep.raft.sim.check.RestartInvariants;
import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.CommitStore;
import io.lockstep.raft.spi.HardStateStore;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.PendingRepair;
import io.lockstep.raft.spi.RepairStore;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.StateSnapshot;
import io.lockstep.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bugs in the protocol, in the order of the driver's operations, and in the log. Each has a seed
 * that shows it.
 */
public enum RaftBug implements PlantedBug {
  VOTES_COUNTED_TWICE(1, "one leader a term", PlantedRules.votesCountedTwice()),
  TWO_VOTES_IN_ONE_TERM(
      16,
      "one vote a term|one leader a term|no vote before the flush"
          + "|a leader has its own vote on disk",
      PlantedRules.twoVotesInOneTerm()),
  VOTES_FOR_OUTDATED_LOGS(
      2,
      "a leader has all committed entries|committed entries never change"
          + "|one leader a term|no part of a node throws",
      PlantedRules.votesForOutdatedLogs()),
  COMMITS_OLD_TERMS_BY_COUNTING(
      4,
      "a leader commits by counting only in its own term",
      PlantedRules.commitsOldTermsByCounting()),
  LEADER_COUNTS_UNFLUSHED(
      1, "a majority has each committed entry", PlantedRules.leaderCountsUnflushed()),
  ROUNDS_CONFIRM_THEMSELVES(
      17,
      "a confirmed index covers all earlier writes" + "|a read sees all earlier writes",
      PlantedRules.roundsConfirmThemselves()),
  EVERY_REQUEST_CONFIRMS(
      1607,
      "a confirmed index covers all earlier writes" + "|a read sees all earlier writes",
      PlantedRules.everyRequestConfirms()),
  APPENDS_WITHOUT_PREVIOUS_CHECK(
      53,
      "logs match|no part of a node throws" + "|committed entries never change",
      PlantedRules.appendsWithoutPreviousCheck()),
  REPLIES_BEFORE_FLUSH(1, "no append reply before the flush", PlantedRules.repliesBeforeFlush()),
  VOTES_BEFORE_FLUSH(2, "no vote before the flush", PlantedRules.votesBeforeFlush()),
  READS_BEFORE_FIRST_COMMIT(
      5,
      "a confirmed index covers all earlier writes" + "|a read sees all earlier writes",
      PlantedRules.readsBeforeFirstCommit()),
  READS_BEFORE_APPLY(
      1,
      "a read is served from its index" + "|a confirmed index covers all earlier writes",
      PlantedRules.readsBeforeApply()),
  CONFIRMS_THE_LAST_STAMP(
      1, "a confirmed moment bounds cluster time", PlantedRules.confirmsTheLastStamp()),
  NEW_LEADER_RESTARTS_TIME(1, "no part of a node throws", PlantedRules.newLeaderRestartsTime()),
  CLAIMS_A_SNAPSHOT_TOO_EARLY(
      35, "no append reply before the flush", PlantedRules.claimsASnapshotTooEarly()),
  INSTALL_KEEPS_A_CONFLICTING_SUFFIX(
      61, "no part of a node throws", PlantedRules.installKeepsAConflictingSuffix()),
  TIME_RESTARTS_AFTER_A_SNAPSHOT(
      26, "no part of a node throws", PlantedRules.timeRestartsAfterASnapshot()),

  VOTES_UNDER_REPAIR(
      41, "no vote before lost committed entries are restored", PlantedRules.votesUnderRepair()),
  FOUNDERS_LIST_LETS_JOINED_ACT(
      181,
      "one leader a term|logs match|a leader has all committed entries"
          + "|committed entries never change|a majority has each committed entry",
      PlantedRules.foundersListLetsJoinedAct()),
  CLAIMS_WHAT_IT_LOST(44, "no append reply before the flush", PlantedRules.claimsWhatItLost()),

  /** A node forgets at its next start that it has lost entries. */
  REPAIR_MARK_NOT_DURABLE(
      31,
      "no vote before lost committed entries are restored|a node recovers after a crash"
          + "|a healed cluster makes progress") {
    @Override
    public RepairStore repairs(RepairStore real) {
      return new RepairStore() {
        private @Nullable PendingRepair begun;

        @Override
        public @Nullable PendingRepair load() throws IOException {
          return begun == null ? real.load() : begun;
        }

        @Override
        public void begin(PendingRepair repair) {
          begun = repair;
        }

        @Override
        public void end() {
          begun = null;
        }
      };
    }
  },

  /** The log drops more entries than the snapshot covers. */
  COMPACTS_BEYOND_THE_SNAPSHOT(2, "compaction needs a durable snapshot") {
    @Override
    public LogStore log(LogStore real) {
      return new PlantedLog(real) {
        @Override
        public void compactTo(long firstKept) throws IOException {
          super.compactTo(Math.min(firstKept + 3, last().index() + 1));
        }
      };
    }
  },

  /** A snapshot counts as durable before its file name is durable. */
  SNAPSHOT_NAMES_ARE_NOT_FORCED(1, "a recovery finds the newest snapshot") {
    @Override
    public SnapshotDirectory snapshotFiles(SnapshotDirectory real) {
      return new PlantedFiles(real) {
        @Override
        public void forceNames() {}
      };
    }
  },

  /** A snapshot contains the state from when it is written, instead of from when it was taken. */
  SNAPSHOT_OF_A_MOVING_STATE(5, "states are the same at the same index") {
    @Override
    public <R> StateMachine<R> stateMachine(StateMachine<R> real) {
      return new PlantedMachine<>(real) {
        @Override
        public StateSnapshot snapshot() {
          return sink -> real.snapshot().writeTo(sink);
        }
      };
    }
  },

  /**
   * One replica applies some entries with another time. No client can see that. The replicas must
   * find it by comparing their states, so the invariants do not compare them.
   */
  ONE_REPLICA_HAS_ITS_OWN_TIME(3, "no replica differs from the majority") {
    @Override
    public boolean statesObserved() {
      return false;
    }

    @Override
    public <R> StateMachine<R> stateMachine(StateMachine<R> real, int node) {
      return node != 1
          ? real
          : new PlantedMachine<>(real) {
            @Override
            public R apply(Entry entry) {
              long skew = entry.index() % 7 == 0 ? 1 : 0;
              return real.apply(
                  new Entry(
                      entry.index(),
                      entry.term(),
                      entry.clusterTimeMillis() + skew,
                      entry.kind(),
                      entry.payload()));
            }
          };
    }
  },

  NOT_YET_COMMITTED_IS_LOST(
      22, "a refused command has no effect", PlantedRules.notYetCommittedIsLost()),
  MEMBERSHIP_AT_COMMIT(
      38, "a majority has each committed entry", PlantedRules.membershipAtCommit()),
  ONE_QUORUM_WHILE_JOINT(
      1, "a majority has each committed entry", PlantedRules.oneQuorumWhileJoint()),
  VOTERS_CHANGE_AT_ONCE(1, "voters change through both sets", PlantedRules.votersChangeAtOnce()),
  LEARNERS_COUNT(49, "a majority has each committed entry", PlantedRules.learnersCount()),
  REMOVED_LEADER_GOES_ON(
      117, "all nodes come to the same state", PlantedRules.removedLeaderGoesOn()),
  TRUNCATION_KEEPS_MEMBERSHIP(
      194,
      "all nodes come to the same state|a read sees all earlier writes",
      PlantedRules.truncationKeepsMembership()),

  LEASE_SURVIVES_A_TRANSFER(336, Stale.READ, PlantedLeases.leaseSurvivesATransfer()),
  EVERY_ANSWER_RENEWS_THE_LEASE(482, Stale.READ, PlantedLeases.everyAnswerRenewsTheLease()),
  LEASE_FROM_RECEIPT(417, Stale.READ, PlantedLeases.leaseFromReceipt()),
  VOTER_USES_OWN_LEASE_LENGTH(482, Stale.READ, PlantedLeases.voterUsesOwnLeaseLength()),
  RESTARTED_VOTER_IS_FREE(1003, Stale.READ, PlantedLeases.restartedVoterIsFree()),
  HINTS_IGNORE_THE_LEASE(145, Stale.READ, PlantedLeases.trustsHints()),

  /** Every eighth force does nothing. */
  SKIPS_A_FORCE(23, "a recovery finds all forced entries|a node recovers after a crash") {
    @Override
    public SegmentStore segments(SegmentStore real) {
      return new PlantedStore(real) {
        private int forces;

        @Override
        void force(AppendableSegment segment) throws IOException {
          if (++forces % 8 != 0) {
            segment.force();
          }
        }
      };
    }
  },

  /** A failed force counts as a successful one. */
  IGNORES_A_FAILED_FORCE(55, "a recovery finds all forced entries|a node recovers after a crash") {
    @Override
    public SegmentStore segments(SegmentStore real) {
      return new PlantedStore(real) {
        @Override
        void force(AppendableSegment segment) {
          try {
            segment.force();
          } catch (IOException e) {
            // This is the mistake.
          }
        }
      };
    }
  },

  /**
   * A start counts all entries that it reads as durable, though some may be only in the page cache.
   */
  TRUSTS_WHAT_IT_READS(49, "a node recovers after a crash|a recovery finds all forced entries") {
    @Override
    public SegmentStore segments(SegmentStore real) {
      return new PlantedStore(real) {
        @Override
        void rewrite(Segment segment, long from, long toExclusive) {}
      };
    }
  },

  /** A recovery that cuts a torn tail also removes the last intact record. */
  CUTS_ONE_RECORD_TOO_FAR(1, "a recovery finds all forced entries") {
    @Override
    public LogStore recovered(LogStore real) throws IOException {
      if (real.last().index() >= real.firstIndex()) {
        real.truncateFrom(real.last().index());
      }
      return real;
    }
  },

  /** The commit index reaches the disk only with a change of the access rules. */
  FORGETS_ITS_COMMIT_INDEX(1, RestartInvariants.RECOVERS) {
    @Override
    public CommitStore commits(CommitStore real) {
      return new PlantedCommits(real) {
        @Override
        public void save(CommitMark mark) {}
      };
    }
  },

  /** New access rules are published before their index is durable. */
  ACCESS_INDEX_IS_NOT_FORCED(8, RestartInvariants.FAILS_CLOSED) {
    @Override
    public CommitStore commits(CommitStore real) {
      return new PlantedCommits(real) {
        @Override
        public void saveForced(CommitMark mark) throws IOException {
          real.save(mark);
        }
      };
    }
  },

  /** A start without a commit mark assumes that the node has never served. */
  TRUSTS_A_LOST_COMMIT_MARK(12, RestartInvariants.FAILS_CLOSED) {
    @Override
    public CommitStore commits(CommitStore real) {
      return new PlantedCommits(real) {
        @Override
        public CommitMark load() {
          CommitMark found = real.load();
          return new CommitMark(found.committed(), found.accessIndex(), true);
        }
      };
    }
  },

  /** A start reads the term but not the vote. */
  FORGETS_ITS_VOTE(722, "one vote a term") {
    @Override
    public HardStateStore hardState(HardStateStore real) {
      return new HardStateStore() {
        @Override
        public HardState load() throws IOException {
          return new HardState(real.load().term(), null);
        }

        @Override
        public void save(HardState hardState) throws IOException {
          real.save(hardState);
        }
      };
    }
  };

  private final long seed;
  private final String breaks;

  @SuppressWarnings("ImmutableEnumChecker") // Core factories have no state.
  private final @Nullable CoreFactory core;

  RaftBug(long seed, String breaks) {
    this(seed, breaks, null);
  }

  /** {@code breaks} lists the violated properties, separated by bars. */
  RaftBug(long seed, String breaks, @Nullable CoreFactory core) {
    this.seed = seed;
    this.breaks = breaks;
    this.core = core;
  }

  @Override
  public long seed() {
    return seed;
  }

  @Override
  public List<String> breaks() {
    return List.of(breaks.split("\\|"));
  }

  @Override
  public CoreFactory core(CoreFactory real) {
    return core == null ? real : core;
  }

  /** The properties that a stale read may violate. */
  private static final class Stale {
    static final String READ =
        "a read sees all earlier writes" + "|a confirmed index covers all earlier writes";
  }
}
