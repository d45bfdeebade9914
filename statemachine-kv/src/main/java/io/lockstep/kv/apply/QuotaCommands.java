package io.lockstep.kv.apply;

import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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

  /** Whether a quota can refuse a command, or must record its effect. */
  static boolean applyTo(Draft draft, CommandTraits traits, Charge charge) {
    return !draft.access.quotas().isEmpty()
        && switch (charge) {
          case Charge.OnObject _, Charge.Claim _, Charge.ShardMoves _ -> true;
          case Charge.EachWrite _ -> false;
          case Charge.ShardRelease _ -> draft.level >= Level.FIFTH;
          case Charge.Free _, Charge.Events _, Charge.Puts _, Charge.UndoStep _, Charge.Ticket _ ->
              traits.grows();
        };
  }

  /**
   * Checks a command that has just been executed, and charges it to the budgets of its prefixes and
   * its user. The caller must undo a refused command. Only its net effect counts, so a transaction
   * may replace keys in a full prefix.
   *
   * @param before the state before the command
   * @return the first limit that the command has taken a usage above, or further above; null if
   *     there is none
   */
  static @Nullable Failure refusal(
      Draft draft, State before, Request request, CommandTraits traits, Charge charge) {
    if (charge instanceof Charge.ShardRelease) {
      HistoryBudget.chargeRelease(draft, before, request.author());
      return null;
    }
    Failure refusal = ObjectBudget.charge(draft, before, charge, request.author());
    if (refusal != null || !traits.grows()) {
      return refusal;
    }
    List<Cost> costs = costs(draft, before, request, charge);
    refusal = usageRefusal(draft, before, costs);
    boolean pays = draft.level >= Level.FOURTH && !HistoryBudget.isExempt(before, charge);
    for (int i = 0; pays && refusal == null && i < costs.size(); i++) {
      refusal = HistoryBudget.charge(draft, costs.get(i).quota(), costs.get(i).historyBytes());
    }
    return refusal;
  }

  /** A quota that covers a command, and the history that the command creates under it. */
  private record Cost(Quota quota, long historyBytes) {}

  /** The costs of a command, in the order of the subjects. */
  private static List<Cost> costs(Draft draft, State before, Request request, Charge charge) {
    QuotaTable quotas = draft.access.quotas();
    SortedMap<Quota, Long> ofPrefixes = new TreeMap<>(Comparator.comparing(Quota::subject));
    long allPuts = 0;
    for (Bytes key : draft.keysPut()) {
      draft.meter.search(key);
      KeyRecord record = draft.keys.get(key);
      long bytes = record == null ? 0 : HistoryBudget.costOfPut(record, draft.level);
      allPuts += bytes;
      for (Quota quota : quotas.covering(key, draft.meter)) {
        ofPrefixes.merge(quota, bytes, Long::sum);
      }
    }
    List<Cost> costs = new ArrayList<>();
    ofPrefixes.forEach(
        (quota, bytes) -> costs.add(new Cost(quota, HistoryBudget.costOfRevision(bytes))));
    Quota ofUser = quotas.get(QuotaSubject.user(Principal.parse(request.principal()).user()));
    if (ofUser != null) {
      costs.add(
          new Cost(
              ofUser,
              allPuts > 0
                  ? HistoryBudget.costOfRevision(allPuts)
                  : HistoryBudget.costWithoutPuts(draft, before, charge)));
    }
    return costs;
  }

  private static @Nullable Failure usageRefusal(Draft draft, State before, List<Cost> costs) {
    Usage earlier = new Usage(before);
    Usage now =
        new Usage(draft.keys, draft.access, draft.requests, draft.limits, draft.level, draft.now);
    for (Cost cost : costs) {
      Quota quota = cost.quota();
      for (QuotaLimit limit : quota.limits().keySet()) {
        draft.meter.search(quota.subject().name());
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
