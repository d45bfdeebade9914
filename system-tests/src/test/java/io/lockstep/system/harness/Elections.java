package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.ops.metrics.Scrape;
import io.lockstep.raft.RaftOptions;
import io.lockstep.system.harness.PauseMeter.Delay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/**
 * Asserts that a cluster holds no elections. A machine that holds up a node causes correct
 * elections, so an assertion is excused if a pause that is long enough was measured meanwhile. The
 * simulator asserts the same properties without this exception, in {@code BadLinkPreVoteTest}.
 */
public final class Elections implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final RaftOptions timing;
  private final PauseMeter pauses;
  private final long termAtStart;

  private Elections(RaftOptions timing, PauseMeter pauses, long termAtStart) {
    this.timing = timing;
    this.pauses = pauses;
    this.termAtStart = termAtStart;
  }

  /**
   * Starts to watch when the nodes agree on a term with a leader.
   *
   * @param nodes the nodes that the test neither stops nor kills until {@link #close}
   */
  public static Elections watch(List<TestNodeProcess> nodes, RaftOptions timing) throws Exception {
    PauseMeter pauses = new PauseMeter(nodes);
    try {
      return new Elections(timing, pauses, awaitCommonTerm(nodes));
    } catch (RuntimeException | AssertionError failed) {
      pauses.stop();
      throw failed;
    }
  }

  private static long awaitCommonTerm(List<TestNodeProcess> nodes) {
    AtomicLong common = new AtomicLong();
    Awaitility.await("all nodes know a leader of the same term")
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(() -> {
          TreeSet<Long> terms = new TreeSet<>();
          for (TestNodeProcess node : nodes) {
            Scrape page = Figures.atSocket(node);
            assertEquals(1, page.value("lockstep_raft_has_leader"), node.id + " has a leader");
            terms.add((long) page.value("lockstep_raft_term"));
          }
          assertEquals(1, terms.size(), () -> "terms " + terms);
          common.set(terms.first());
        });
    return common.get();
  }

  /** Waits until the nodes agree on a term with a leader, and returns by how much it has risen. */
  public long newTerms(List<TestNodeProcess> nodes) {
    return awaitCommonTerm(nodes) - termAtStart;
  }

  /** Fails unless the nodes agree on the term of the start, or a pause explains a later one. */
  public void assertNone(List<TestNodeProcess> nodes, String claim)
      throws IOException, InterruptedException {
    long terms = newTerms(nodes);
    assertUnlessPaused(terms == 0, claim + ": " + terms + " new terms after " + termAtStart);
  }

  /** Fails if something that only an election can break is broken, and no pause explains it. */
  public void assertUnlessPaused(boolean holds, String failure)
      throws IOException, InterruptedException {
    if (!holds) {
      excuse(failure, pauses.longest(), timing);
    }
  }

  /** The longest pause if it can explain an election, and otherwise zero. */
  public Duration pause() throws IOException, InterruptedException {
    Delay longest = pauses.longest();
    return explains(longest, timing) ? longest.length() : Duration.ZERO;
  }

  static void excuse(String failure, Delay longest, RaftOptions timing) {
    if (!explains(longest, timing)) {
      throw new AssertionError(failure + "; the longest pause was only " + longest);
    }
    System.out.println("excused by a pause of " + longest + ": " + failure);
  }

  /**
   * A leader transfers its leadership when its log is stuck for half the minimum election timeout.
   * Samples miss the start and the end of a pause, so two fifths are enough.
   */
  private static boolean explains(Delay delay, RaftOptions timing) {
    return delay.length().toMillis() >= timing.electionTimeoutMillisMin() * 2 / 5;
  }

  @Override
  public void close() {
    try {
      pauses.stop();
    } catch (Exception failed) {
      throw new AssertionError("the measurement of pauses has failed", failed);
    }
  }
}
