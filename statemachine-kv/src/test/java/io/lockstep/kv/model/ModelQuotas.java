package io.lockstep.kv.model;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Result;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Contract (Quotas): the quotas of prefixes and users, and the commands that they refuse. */
public final class ModelQuotas {
  private final TreeMap<QuotaSubject, Quota> all = new TreeMap<>();

  /** The usage of a subject in one state. */
  public interface Counter {
    long count(QuotaSubject subject, QuotaLimit limit);
  }

  public Result set(Quota quota, Set<String> users) {
    if (quota.limits().isEmpty()) {
      return all.remove(quota.subject()) == null ? new Failure.QuotaNotFound() : new Result.Done();
    }
    if (quota.subject().kind() == QuotaSubject.Kind.USER) {
      String user = quota.subject().name().utf8();
      if (List.of("anonymous", "lockstep").contains(user)) {
        return new Failure.ReservedName(user);
      }
      if (!users.contains(user)) {
        return new Failure.AccessNameNotFound(user);
      }
    }
    all.put(quota.subject(), quota);
    return new Result.Done();
  }

  /** The refusal of a command that would change the usage like this; null if it is allowed. */
  public @Nullable Failure refusal(Counter before, Counter after) {
    for (Quota quota : all.values()) {
      for (QuotaLimit limit : quota.limits().keySet()) {
        long used = before.count(quota.subject(), limit);
        if (after.count(quota.subject(), limit) > Math.max(used, quota.max(limit))) {
          return new Failure.QuotaReached(quota.subject(), limit, quota.max(limit), used);
        }
      }
    }
    return null;
  }
}
