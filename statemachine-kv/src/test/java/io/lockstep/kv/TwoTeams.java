package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.EntryKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A cluster of 16 MiB with a greedy and a modest user. It compacts as a leader would. */
final class TwoTeams {
  static final String GREEDY = "greedy";
  static final String MODEST = "modest";

  final TestMachine cluster = new TestMachine();

  TwoTeams(int level) {
    LeaseUsers users = new LeaseUsers(cluster);
    users.raise(level);
    users.user(GREEDY, List.of());
    users.user(MODEST, List.of());
    cluster.setLimit(Limit.QUOTA_BYTES, 16 << 20);
  }

  void quota(QuotaSubject subject, Map<QuotaLimit, Long> limits) {
    cluster.apply(
        Result.Done.class, new Command.SetQuota(new Quota(subject, new TreeMap<>(limits))));
  }

  /** Gives both users the same limit. */
  void limitUsers(QuotaLimit limit, long max) {
    quota(QuotaSubject.user(GREEDY), Map.of(limit, max));
    quota(QuotaSubject.user(MODEST), Map.of(limit, max));
  }

  Result apply(String user, Command command) {
    return apply(new Request(user, null, command)).result();
  }

  private AppliedResult apply(Request request) {
    AppliedResult applied = cluster.entry(EntryKind.COMMAND, RequestCodec.encode(request));
    cluster.compactIfDue();
    return applied;
  }

  AppliedResult keyed(String user, String key, Command command) {
    return apply(new Request(user, new RequestKey(user, b(key), b(key)), command));
  }

  long usedByGreedy(QuotaLimit limit) {
    return cluster.view().usage().of(QuotaSubject.user(GREEDY), limit);
  }

  static void assertRefused(QuotaLimit limit, Result result) {
    assertEquals(limit, assertInstanceOf(Failure.QuotaReached.class, result).limit());
  }

  static void assertPassed(Result result) {
    assertInstanceOf(Result.Success.class, result, result::toString);
  }
}
