package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.Entry;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the limits on the size of one entry, and on the size of all open requests. */
class RequestSizeTest {
  private static final SubmissionResult TOO_LARGE =
      new SubmissionResult.NotApplied(RequestRefusal.TOO_LARGE);
  private static final Command OVERSIZED =
      new Command.DeletePrefix(Bytes.wrap(new byte[Entry.PAYLOAD_BYTES_MAX]), 0, List.of());
  private static final Command BULK_RENEWAL =
      new Command.Renew(Collections.nCopies(10_000, new Renewal.OfLease(new LeaseId(1_000, 1))));

  private final CoordinatorFixture node = new CoordinatorFixture();

  @Test
  void oversizedRequestIsNeitherProposedNorForwarded() {
    assertEquals(TOO_LARGE, node.submit(OVERSIZED, 5_000).only());
    node.leader = OTHER;
    assertEquals(TOO_LARGE, node.submit(OVERSIZED, 5_000).only());
    assertEquals(List.of(), node.proposed);
    assertEquals(List.of(), node.forwards());
  }

  /** A member with an earlier release forwards a request without checking its size. */
  @Test
  void leaderReportsThatAForwardedRequestIsTooLarge() {
    Bytes payload = RequestCodec.encode(new Request("t", null, OVERSIZED));
    node.arrive(OTHER, new ServiceMessage.Forward(3, 9, RequestPriority.REMOVE, payload));
    node.fail(new Outcome.TooLarge());
    assertEquals(
        new ServiceMessage.Refused(3, 9, RequestRefusal.TOO_LARGE), node.sent.getLast().message());
    assertEquals(0, node.coordinator.openRequests().outstanding());
  }

  @Test
  void renewalsOfLongKeysShareEntriesOfBoundedSize() {
    node.applyElsewhere(CoordinatorFixture.put("k"));
    Command touch = new Command.Renew(List.of(new Renewal.OfKey(Bytes.utf8("k".repeat(1_024)))));
    List<Answers> answers = new ArrayList<>();
    for (int i = 0; i < 3_800; i++) {
      answers.add(node.submit(touch, 5_000));
    }
    node.time.advance(100);
    assertTrue(node.proposed.size() < 20, "renewals share entries: " + node.proposed.size());
    for (CoordinatorFixture.Proposed entry : node.proposed) {
      assertTrue(entry.payload().length() <= RenewalBatcher.BATCH_BYTES_MAX);
    }
    node.commit();
    answers.forEach(answer -> assertTrue(answer.only() instanceof SubmissionResult.Done));
  }

  @Test
  void bulkRenewalsCountTowardsTheByteLimitAndSingleOnesStillPass() {
    int admitted = 0;
    while (node.submit(BULK_RENEWAL, 5_000).all.isEmpty()) {
      admitted++;
    }
    assertTrue(admitted > 10 && admitted < 100, "admitted: " + admitted);
    assertEquals(List.of(), node.submit(CoordinatorFixture.renew(new LeaseId(1, 1)), 5_000).all);
    node.time.advance(100);
    node.commit();
    assertEquals(List.of(), node.submit(BULK_RENEWAL, 5_000).all, "completed ones do not count");
  }
}
