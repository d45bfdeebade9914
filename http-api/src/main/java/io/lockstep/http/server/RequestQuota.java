package io.lockstep.http.server;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.quota.QuotaTable;

/**
 * Counts one request and its watches against the quota of its user. Owned by the exchange's loop.
 */
public final class RequestQuota {
  private final Exchange exchange;
  private final AccessControl control;
  private boolean counted;
  private String watchUser = "";
  private int watches;

  RequestQuota(Exchange exchange, AccessControl control) {
    this.exchange = exchange;
    this.control = control;
  }

  /** As {@link #countRequest()}, but renewals, releases and deletes always pass. */
  void countRequest(Command command) {
    if (!control.view().usage().quotas().isEmpty()) {
      counted |= CommandTraits.of(command).growth() != CommandTraits.Growth.GROWS;
    }
    countRequest();
  }

  /** Throws if the user exceeds its rate. Only the first call for a request counts. */
  public void countRequest() {
    boolean isFirst = !counted;
    counted = true;
    QuotaTable quotas = control.view().usage().quotas();
    if (isFirst && !quotas.isEmpty()) {
      // The request must not keep this identity: a follower may learn of the token only later.
      String user = control.identify(exchange).principal().user();
      long max = quotas.max(user, QuotaLimit.REQUESTS_PER_SECOND);
      if (max != Quota.UNLIMITED) {
        control.quotas().countRequest(user, max, exchange.serverContext().nodeInfo().nanoTime());
      }
    }
  }

  /** Counts watches until they are closed or the request ends. Throws if the user has too many. */
  public void openWatches(int count) {
    countRequest();
    if (!exchange.isOver()) {
      watchUser = watches == 0 ? exchange.access().user() : watchUser;
      long max = control.view().usage().quotas().max(watchUser, QuotaLimit.WATCHES);
      control.quotas().openWatches(watchUser, count, max);
      watches += count;
    }
  }

  /** Closes one watch of a stream that has several. */
  public void closeWatch() {
    close(Math.min(1, watches));
  }

  void requestEnded() {
    close(watches);
  }

  private void close(int count) {
    if (count > 0) {
      control.quotas().closeWatches(watchUser, count);
      watches -= count;
    }
  }
}
