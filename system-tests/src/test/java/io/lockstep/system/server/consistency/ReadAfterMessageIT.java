package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpWatchReader;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Reads): a message arrives before the replicated write that it mentions. The receiver
 * must not read the old value. {@code -Dstories.rounds=10000} for the full length.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
class ReadAfterMessageIT {
  private static final int ROUNDS = Integer.getInteger("stories.rounds", 2);
  private static final long DELAY_MILLIS = 2_000;
  private static final Duration SILENCE = Duration.ofSeconds(30);

  /** The message: transcode the video that was written at this revision. */
  private record Message(long revision) {}

  @Test
  void theTranscoderReadsTheNewVideo(FaultyCluster cluster) throws Exception {
    Round round = new Round(cluster);
    int behind = 0;
    for (int number = 1; number <= ROUNDS; number++) {
      Found found = round.tell("v" + number, message -> "");
      behind += found.behind() ? 1 : 0;
      assertEquals(200, found.answer().status(), found.answer()::toString);
      assertEquals("v" + number, found.answer().text("value"));
    }
    assertTrue(behind > 0, "the transcoder's node was behind, else this shows nothing");
  }

  @Test
  void aReadWithMinRevisionIsNewEnoughOrFails(FaultyCluster cluster) throws Exception {
    Round round = new Round(cluster);
    int served = 0;
    for (int number = 1; number <= ROUNDS; number++) {
      Http.Answer answer =
          round.tell("v" + number, message -> "?min_revision=" + message.revision()).answer();
      if (answer.status() == 504) {
        assertTrue(answer.notApplied(), answer::toString);
      } else {
        assertEquals("v" + number, answer.text("value"), answer::toString);
        served++;
      }
    }
    assertTrue(served > 0, "the transcoder found something");
  }

  /** Negative control: a stale read can return the old video. */
  @Test
  void aStaleReadCanReturnTheOldVideo(FaultyCluster cluster) throws Exception {
    Round round = new Round(cluster);
    int old = 0;
    for (int number = 1; number <= ROUNDS; number++) {
      Http.Answer answer = round.tell("v" + number, message -> "?consistency=stale").answer();
      boolean current = answer.textOr("value", "").equals("v" + number);
      assertTrue(current || answer.header("Lockstep-Staleness-Ms") > 0, answer::toString);
      old += current ? 0 : 1;
    }
    assertTrue(old > 0, "else the other tests could not fail");
  }

  private record Found(boolean behind, Http.Answer answer) {}

  /** A server, a message queue, and a transcoder whose node is behind. */
  private static final class Round {
    private final SynchronousQueue<Message> queue = new SynchronousQueue<>();
    private final TestNodeProcess late;
    private final Kv server;

    Round(FaultyCluster cluster) {
      late = lateNode(cluster);
      server = Kv.at(cluster.local.except(late).getFirst());
    }

    /** Sends the message about a new video. The transcoder then reads it with this query. */
    Found tell(String video, Function<Message, String> query) throws Exception {
      CompletableFuture<Found> transcoder =
          CompletableFuture.supplyAsync(
              () -> transcode(query), task -> Thread.ofVirtual().start(task));
      queue.put(new Message(server.write("video/17", video)));
      return transcoder.get(60, TimeUnit.SECONDS);
    }

    private Found transcode(Function<Message, String> query) {
      try {
        Message message = queue.take();
        boolean behind = Kv.at(late).appliedRevision() < message.revision();
        return new Found(behind, Kv.at(late).get("video/17" + query.apply(message)));
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Test
  void aChangeSeenOnOneNodeIsReadOnAnother(FaultyCluster cluster) throws Exception {
    TestNodeProcess late = lateNode(cluster);
    TestNodeProcess first = cluster.local.except(late).getFirst();
    long from = Kv.at(first).write("pushed/begin", "x");
    try (HttpWatchReader stream =
        new HttpWatchReader(first, "pushed/", from, (int) SILENCE.toMillis())) {
      for (int round = 0; round < ROUNDS; round++) {
        Kv.at(first).write("pushed/17", "v" + round);
        long told = nextChangeOf(stream, "pushed/17");
        Http.Answer read = Kv.at(late).get("pushed/17");
        assertEquals(200, read.status(), read::toString);
        assertTrue(
            read.number("mod_revision") >= told,
            () -> "the watch reported revision " + told + ", but a later read returned " + read);
      }
    }
  }

  private static long nextChangeOf(HttpWatchReader stream, String key) throws Exception {
    HttpWatchReader.Line line = stream.next();
    while (line != null) {
      if (line instanceof HttpWatchReader.Line.Changes changes
          && changes.frame().changes().getFirst().startsWith("put " + key + "=")) {
        return changes.frame().revision();
      }
      line = stream.next();
    }
    throw new AssertionError("the watch ended");
  }

  private static TestNodeProcess lateNode(FaultyCluster cluster) {
    TestNodeProcess late = cluster.some(1, cluster.local.except(cluster.leader())).getFirst();
    cluster.delayInto(late, DELAY_MILLIS);
    return late;
  }
}
