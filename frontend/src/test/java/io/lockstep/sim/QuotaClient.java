package io.lockstep.sim;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.service.SubmissionResult;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A client that limits its prefix to a few keys, and then puts and deletes more keys than fit,
 * through different nodes. No node may ever have more keys than the quota allows.
 */
final class QuotaClient {
  private static final QuotaSubject SUBJECT = QuotaSubject.prefix(Bytes.utf8("quota/"));
  private static final long KEYS_MAX = 2;

  private final SystemWorkload workload;
  private final Chance chance;
  private final ClientCalls calls;
  private boolean limited;
  private int puts;

  QuotaClient(SystemWorkload workload, int index) {
    this.workload = workload;
    chance = Chance.of(workload.cluster().settings().seed(), "quota client");
    calls = new ClientCalls(workload, index, chance);
  }

  void pause() {
    long gap = 4 * workload.cluster().settings().clientPauseNanos();
    workload.simulation().after(chance.delay(gap), this::next);
  }

  private void next() {
    if (!workload.isStopped()) {
      calls.chooseNode();
      calls.submit(null, command(), this::answered);
    }
  }

  private Command command() {
    if (!limited) {
      return new Command.SetQuota(
          new Quota(SUBJECT, new TreeMap<>(Map.of(QuotaLimit.KEYS, KEYS_MAX))));
    }
    String key = "quota/" + chance.below(4);
    KeyCondition always = new KeyCondition.Always();
    return chance.oneIn(4)
        ? new Command.Delete(Bytes.utf8(key), always, List.of(), false)
        : KeyCalls.put(key, "quota-" + ++puts, new LeaseBinding.Detach(), always, List.of());
  }

  private void answered(SubmissionResult answer) {
    if (answer instanceof SubmissionResult.Done done) {
      limited |= done.applied().result() instanceof Result.Done;
      if (done.applied().result() instanceof Failure.QuotaReached) {
        workload.tally().quotaRefusals.increment();
      }
    }
    for (SimNode<AppliedResult> node : workload.cluster().members()) {
      if (node.service() instanceof SystemService service
          && service.view().usage().of(SUBJECT, QuotaLimit.KEYS) > KEYS_MAX) {
        workload.cluster().fail("a prefix stays within its quota", node.id().text());
      }
    }
    pause();
  }
}
