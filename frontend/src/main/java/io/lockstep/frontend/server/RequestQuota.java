package io.lockstep.frontend.server;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaExemption;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import org.jspecify.annotations.Nullable;

/**
 * Counts one request and its watches against the quota of its user. Owned by the exchange's loop.
 */
public final class RequestQuota {
  private final Exchange exchange;
  private final AccessControl control;
  private boolean counted;
  private String watchUser = "";
  private int watches;
  private NodeQuotas.@Nullable Slot slot;

  /** The user of a delete that has passed uncounted, until it has deleted something. */
  private @Nullable String deletingUser;

  RequestQuota(Exchange exchange, AccessControl control) {
    this.exchange = exchange;
    this.control = control;
  }

  /**
   * As {@link #countRequest}, but renewals do not count against the rate, and neither do releases
   * and deletes that free something. Runs {@code then} if the command passes, perhaps later.
   */
  void admit(Command command, Runnable then) {
    Principal client = clientToCount();
    if (client == null) {
      then.run();
      return;
    }
    // Each node counts the rate alone, so the newest rule applies at every level.
    QuotaExemption exemption = QuotaExemption.of(command, Level.NEWEST);
    boolean keepsOrEndsGrant =
        exemption == QuotaExemption.RENEWAL || exemption == QuotaExemption.RELEASE;
    occupy(
        client.user(),
        keepsOrEndsGrant
            ? NodeQuotas.RequestGroup.RENEWALS_AND_RELEASES
            : NodeQuotas.RequestGroup.OTHERS);
    switch (exemption) {
      case NONE, CHANGE, SETTING -> {
        countRate(client.user());
        then.run();
      }
      case RENEWAL, SERVICE -> then.run();
      case RELEASE, DELETE -> admitRemoval(client, command, exemption, then);
    }
  }

  private void admitRemoval(
      Principal client, Command command, QuotaExemption exemption, Runnable then) {
    long rate = max(client.user(), QuotaLimit.REQUESTS_PER_SECOND);
    if (rate == Quota.UNLIMITED
        || tryExempt(client, command, exemption)
        || control.quotas().tryCountRequest(client.user(), rate, nowNanos()) == 0) {
      then.run();
      return;
    }
    // This node may not have applied the entry that created the target yet.
    control.whenCurrent(
        exchange,
        () -> {
          if (!tryExempt(client, command, exemption)) {
            countRate(client.user());
          }
          then.run();
        });
  }

  /**
   * Exempts a release or a delete if its target exists. A delete can still fail, for example by its
   * condition, and is then counted when it ends.
   */
  private boolean tryExempt(Principal client, Command command, QuotaExemption exemption) {
    KvView view = control.view();
    boolean isDelete = exemption == QuotaExemption.DELETE;
    // Without the permission check, the status would tell whether a hidden target exists.
    boolean isExempt =
        view.hasTargetOf(command)
            && !(isDelete && control.quotas().isInDebt(client.user(), nowNanos()))
            && (!view.access().isEnforcedFor(client.text())
                || view.authorization(client.text()).missing(command) == null);
    deletingUser = isExempt && isDelete ? client.user() : null;
    return isExempt;
  }

  /** Records the result of the request's command. */
  void applied(AppliedResult applied) {
    if (applied.replayed()) {
      return;
    }
    if (applied.result() instanceof Failure.QuotaReached reached) {
      control.quotas().countRefusal(reached);
    } else if (deletingUser != null && QuotaExemption.hasDeleted(applied.result())) {
      deletingUser = null;
    }
  }

  /** Throws if the user exceeds its rate or its open requests. Only the first call counts. */
  public void countRequest() {
    Principal client = clientToCount();
    if (client != null) {
      occupy(client.user(), NodeQuotas.RequestGroup.OTHERS);
      countRate(client.user());
    }
  }

  /** Counts a request whose large body is arriving. Throws if the user has too many of them. */
  void countUpload() {
    countOpen(NodeQuotas.RequestGroup.UPLOADS);
  }

  /**
   * Counts a request as open, but not against the rate. For example, the poll of a ticket is
   * neither a read nor a command, and can wait. Throws if the user has too many open requests.
   */
  void countOpen() {
    countOpen(NodeQuotas.RequestGroup.OTHERS);
  }

  private void countOpen(NodeQuotas.RequestGroup group) {
    if (!counted && slot == null && !control.view().usage().quotas().isEmpty()) {
      occupy(control.authenticator().identify(exchange).principal().user(), group);
    }
  }

  /** The client; null if the request was counted before, or if there are no quotas. */
  private @Nullable Principal clientToCount() {
    boolean isFirst = !counted;
    counted = true;
    // The request must not keep this identity: a follower may learn of the token only later.
    return isFirst && !control.view().usage().quotas().isEmpty()
        ? control.authenticator().identify(exchange).principal()
        : null;
  }

  private void countRate(String user) {
    long rate = max(user, QuotaLimit.REQUESTS_PER_SECOND);
    if (rate != Quota.UNLIMITED) {
      control.quotas().countRequest(user, rate, nowNanos());
    }
  }

  private void occupy(String user, NodeQuotas.RequestGroup group) {
    vacate();
    long max = max(user, QuotaLimit.OPEN_REQUESTS);
    if (max != Quota.UNLIMITED && !exchange.isOver()) {
      NodeQuotas.Slot wanted = new NodeQuotas.Slot(user, group);
      control.quotas().openRequest(wanted, max);
      slot = wanted;
    }
  }

  private void vacate() {
    if (slot != null) {
      control.quotas().closeRequest(slot);
      slot = null;
    }
  }

  private long max(String user, QuotaLimit limit) {
    return control.view().usage().quotas().max(user, limit);
  }

  private long nowNanos() {
    return exchange.serverContext().nodeInfo().nanoTime();
  }

  /** Counts watches until they are closed or the request ends. Throws if the user has too many. */
  public void openWatches(int count) {
    countRequest();
    if (!exchange.isOver()) {
      watchUser = watches == 0 ? exchange.identity().user() : watchUser;
      long max = max(watchUser, QuotaLimit.WATCHES);
      control.quotas().openWatches(watchUser, count, max);
      watches += count;
      vacate();
    }
  }

  /** Whether the user has a quota. */
  boolean isSet() {
    return control.view().usage().quotas().get(QuotaSubject.user(exchange.identity().user()))
        != null;
  }

  /** Closes one watch of a stream that has several. */
  public void closeWatch() {
    close(Math.min(1, watches));
  }

  void requestEnded() {
    close(watches);
    vacate();
    if (deletingUser != null) {
      control
          .quotas()
          .countAfterwards(
              deletingUser, max(deletingUser, QuotaLimit.REQUESTS_PER_SECOND), nowNanos());
      deletingUser = null;
    }
  }

  private void close(int count) {
    if (count > 0) {
      control.quotas().closeWatches(watchUser, count);
      watches -= count;
    }
  }
}
