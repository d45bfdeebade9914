package io.lockstep.zookeeper.access;

import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.NodeQuotas;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.zookeeper.wire.ClientRequest;
import java.util.List;

/** Counts the requests and watches of one connection for its user. Owned by the loop. */
public final class ClientQuota {
  private final ClientUser user;
  private final NodeQuotas quotas;
  private String watchUser;
  private int watches;

  public ClientQuota(ClientUser user) {
    this.user = user;
    this.quotas = user.port.control.quotas();
    this.watchUser = user.name();
  }

  /**
   * Counts a request against the rate, or returns false if it must wait. A removal passes, unless
   * removals without an effect have put the user far above its rate.
   */
  public boolean admit(ClientRequest request) {
    long rate = max(QuotaLimit.REQUESTS_PER_SECOND);
    return rate == Quota.UNLIMITED
        || request instanceof ClientRequest.Close
        || request instanceof ClientRequest.Login
        || request instanceof ClientRequest.Write write
            && write.write().onlyRemoves()
            && !quotas.isInDebt(user.name(), now())
        || quotas.tryCountRequest(user.name(), rate, now()) == 0;
  }

  /** Counts a write that has passed as a removal, if it has removed nothing. */
  public void written(List<TreeStep> steps, WriteOutcome outcome) {
    long rate = max(QuotaLimit.REQUESTS_PER_SECOND);
    if (rate != Quota.UNLIMITED
        && steps.stream().allMatch(TreeStep::addsNothing)
        && (outcome instanceof WriteOutcome.Refused
            || steps.stream().noneMatch(TreeStep.Delete.class::isInstance))) {
      quotas.countAfterwards(user.name(), rate, now());
    }
  }

  /** Counts a refusal of the state machine for the metrics. */
  public void refused(Failure.QuotaReached reached) {
    quotas.countRefusal(reached);
  }

  /** Counts a new watch, or returns false if the user has too many. */
  public boolean openWatch() {
    try {
      quotas.openWatches(watchUser, 1, max(QuotaLimit.WATCHES));
    } catch (ProblemException full) {
      return false;
    }
    watches++;
    return true;
  }

  public void closeWatches(int count) {
    if (count > 0) {
      quotas.closeWatches(watchUser, count);
      watches -= count;
    }
  }

  /** Moves the open watches to the user who has just logged in. */
  public void userHasChanged() {
    if (watches > 0) {
      quotas.closeWatches(watchUser, watches);
      quotas.openWatches(user.name(), watches, Long.MAX_VALUE);
    }
    watchUser = user.name();
  }

  private long max(QuotaLimit limit) {
    return user.port.coordinator.view().usage().quotas().max(user.name(), limit);
  }

  private long now() {
    return user.port.coordinator.clock().nanoTime();
  }
}
