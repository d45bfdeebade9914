package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.raft.bytes.Bytes;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Sets the quotas of prefixes and users, and checks the effect of other commands against them. */
final class QuotaCommands {
  private QuotaCommands() {}

  /** A quota may be below the present usage. It then only keeps the usage from growing. */
  static Result set(Draft draft, Quota quota) {
    QuotaTable quotas = draft.access.quotas();
    boolean exists = quotas.get(quota.subject()) != null;
    Failure refusal = exists ? null : refusalOfNew(draft, quota);
    if (refusal != null) {
      return refusal;
    }
    draft.access = draft.access.with(quotas.with(quota));
    return new Result.Done();
  }

  private static @Nullable Failure refusalOfNew(Draft draft, Quota quota) {
    if (quota.limits().isEmpty()) {
      return new Failure.QuotaNotFound();
    }
    if (quota.subject().kind() == QuotaSubject.Kind.USER) {
      String user = quota.subject().name().utf8();
      if (user.equals(Principal.ANONYMOUS.user()) || user.equals(Principal.NODES)) {
        return new Failure.ReservedName(user);
      }
      if (draft.access.table().user(user) == null) {
        return new Failure.AccessNameNotFound(user);
      }
    }
    return draft.access.quotas().size() < QuotaTable.QUOTAS_MAX
        ? null
        : new Failure.TooManyQuotas(QuotaTable.QUOTAS_MAX);
  }

  /** Whether a quota can refuse {@code command}. */
  static boolean applyTo(Draft draft, Command command) {
    return !draft.access.quotas().isEmpty()
        && CommandTraits.of(command).growth() == CommandTraits.Growth.GROWS;
  }

  /**
   * Checks a command that has just been executed. Only its net effect counts, so a transaction may
   * replace keys in a full prefix.
   *
   * @param before the state before the command
   * @return the first limit that the command has taken a usage above, or further above; null if
   *     there is none
   */
  static @Nullable Failure refusal(Draft draft, State before, Request request) {
    QuotaTable quotas = draft.access.quotas();
    SortedMap<QuotaSubject, Quota> affected = new TreeMap<>();
    for (Bytes key : draft.keysPut()) {
      quotas.covering(key).forEach(quota -> affected.put(quota.subject(), quota));
    }
    Quota ofUser = quotas.get(QuotaSubject.user(Principal.parse(request.principal()).user()));
    if (ofUser != null) {
      affected.put(ofUser.subject(), ofUser);
    }
    Usage earlier = new Usage(before);
    Usage now = new Usage(draft.keys, draft.access, draft.requests);
    for (Quota quota : affected.values()) {
      for (QuotaLimit limit : quota.limits().keySet()) {
        long used = now.of(quota.subject(), limit);
        long usedEarlier = used > quota.max(limit) ? earlier.of(quota.subject(), limit) : used;
        if (used > usedEarlier) {
          return new Failure.QuotaReached(quota.subject(), limit, quota.max(limit), usedEarlier);
        }
      }
    }
    return null;
  }
}
