package io.lockstep.kv.model;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.OfLatchesAndPeriods;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.ClaimLost;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.LatchNotFound;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.PeriodDone;
import io.lockstep.kv.command.Failure.PeriodRunning;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.LatchState;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.PeriodFinished;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.OnceChange;
import io.lockstep.raft.bytes.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Contract (Latches and periods). */
public final class ModelLatchesAndPeriods {
  public static final class Latch {
    public int parties;
    public final TreeSet<Bytes> arrived = new TreeSet<>();
  }

  public enum IntervalRule {
    PERIOD_CORRECTED,
    SKEW_TOLERATED,
    KEPT_OUT_BY_OTHER_PERIOD
  }

  /** A period that is claimed or finished. */
  private static final class Period {
    Bytes name;
    Bytes period;
    long token;
    LeaseId lease;
    boolean done;
    boolean exclusive;
  }

  public final TreeMap<Bytes, Latch> latches = new TreeMap<>();

  /** How often each rule for intervals has decided a claim. */
  public final TreeMap<IntervalRule, Integer> ruleCounts = new TreeMap<>();

  private final List<Period> periods = new ArrayList<>();
  private final KvModel model;

  ModelLatchesAndPeriods(KvModel model) {
    this.model = model;
  }

  Result execute(OfLatchesAndPeriods command) {
    return switch (command) {
      case ArriveLatch arrive -> arrive(arrive);
      case RemoveLatch remove ->
          latches.remove(remove.name()) == null ? new LatchNotFound() : new Done();
      case ClaimOnce claim -> claim(claim);
      case FinishOnce finish -> finish(finish);
      case Command.ReopenPeriod _ -> throw new AssertionError("see ScheduledJobsTest");
      case RemoveOnce remove -> remove(remove.name());
    };
  }

  private Result arrive(ArriveLatch command) {
    if (command.name().isEmpty() || command.name().length() > 1024) {
      return new KeyLengthInvalid(1024);
    }
    Latch latch = latches.get(command.name());
    if (latch != null && latch.parties != command.parties()) {
      return new SizeDiffers(command.parties(), latch.parties);
    }
    boolean known = latch != null && latch.arrived.contains(command.id());
    boolean open = latch != null && latch.arrived.size() == latch.parties;
    if (!known && !open) {
      long growth =
          80L + command.id().length() + (latch == null ? 200 + command.name().length() : 0);
      Failure refusal = model.quotaRefusal(growth);
      if (refusal != null) {
        return refusal;
      }
      latch = latches.computeIfAbsent(command.name(), name -> new Latch());
      latch.parties = command.parties();
      latch.arrived.add(command.id());
    }
    return new LatchState(latch.parties, latch.arrived.size());
  }

  private Result claim(ClaimOnce command) {
    boolean exclusive = command.lengthMillis() > 0;
    if (exclusive && model.level < 10) {
      return new Failure.LevelTooLow(10);
    }
    if (command.name().isEmpty() || command.name().length() > 1024) {
      return new KeyLengthInvalid(1024);
    }
    if (!model.leases.ttlAllowed(command.ttlMillis())) {
      return model.leases.ttlFailure();
    }
    long due = exclusive ? correctedStart(command) : 0;
    Bytes period = due == 0 ? command.period() : periodAt(due);
    for (Period existing : periods) {
      if (existing.name.equals(command.name()) && existing.period.equals(period)) {
        return existing.done
            ? new PeriodDone(existing.token, due)
            : new PeriodRunning(existing.token, model.leases.expiresIn(existing.lease), due);
      }
    }
    for (Period other : periods) {
      if (exclusive && other.exclusive && !other.done && other.name.equals(command.name())) {
        ruleCounts.merge(IntervalRule.KEPT_OUT_BY_OTHER_PERIOD, 1, Integer::sum);
        return new PeriodRunning(other.token, model.leases.expiresIn(other.lease));
      }
    }
    Failure refusal = model.quotaRefusal(912L + command.name().length());
    if (refusal != null) {
      return refusal;
    }
    Period claimed = new Period();
    claimed.name = command.name();
    claimed.period = period;
    claimed.exclusive = exclusive;
    claimed.token = model.history.next();
    claimed.lease = new LeaseId(model.index, command.nonce());
    periods.add(claimed);
    model.leases.start(claimed.lease, command.ttlMillis());
    model.history.once(OnceChange.CLAIMED, claimed.name, claimed.period, claimed.token);
    return new PeriodClaimed(
        claimed.token, claimed.lease, command.ttlMillis(), command.ttlMillis(), due);
  }

  /** The start of the leader's interval if that replaces the claim's period, and otherwise 0. */
  private long correctedStart(ClaimOnce command) {
    long wall = model.clock.wallMillis();
    long length = command.lengthMillis();
    long start = wall / length * length;
    if (wall == 0 || command.period().equals(periodAt(start))) {
      return 0;
    }
    long skew = Math.min(30_000, length / 4);
    boolean tolerated =
        (command.period().equals(periodAt(start - length)) && wall - start < skew)
            || (command.period().equals(periodAt(start + length)) && start + length - wall <= skew);
    ruleCounts.merge(
        tolerated ? IntervalRule.SKEW_TOLERATED : IntervalRule.PERIOD_CORRECTED, 1, Integer::sum);
    return tolerated ? 0 : start;
  }

  private static Bytes periodAt(long startMillis) {
    return Bytes.utf8(Instant.ofEpochMilli(startMillis).toString());
  }

  private Result finish(FinishOnce command) {
    for (Period period : periods) {
      if (period.name.equals(command.name()) && period.token == command.token()) {
        if (!period.done) {
          model.leases.end(period.lease, LeaseEnd.RELEASED);
        }
        return new PeriodFinished(command.token());
      }
    }
    return new ClaimLost(command.token());
  }

  private Result remove(Bytes name) {
    List<Period> ofName = periods.stream().filter(period -> period.name.equals(name)).toList();
    long running = ofName.stream().filter(period -> !period.done).count();
    if (running > 0) {
      return new NameInUse(running, 0);
    }
    periods.removeAll(ofName);
    return ofName.isEmpty() ? new NameNotFound() : new Done();
  }

  List<ModelGuards.Holder> claims(Bytes name) {
    return periods.stream()
        .filter(period -> !period.done && period.name.equals(name))
        .map(period -> new ModelGuards.Holder(period.token, period.lease))
        .toList();
  }

  /** Whether a lease holds a claim. If so, the end of the lease causes an event. */
  boolean isClaim(LeaseId lease) {
    return nameClaimedBy(lease).isPresent();
  }

  Optional<LeaseId> leaseOfClaim(Bytes name, long token) {
    return periods.stream()
        .filter(claimed -> !claimed.done && claimed.name.equals(name) && claimed.token == token)
        .map(claimed -> claimed.lease)
        .findFirst();
  }

  Optional<Bytes> nameClaimedBy(LeaseId lease) {
    return periods.stream()
        .filter(claimed -> !claimed.done && claimed.lease.equals(lease))
        .map(claimed -> claimed.name)
        .findFirst();
  }

  void leaseEnded(LeaseId lease, LeaseEnd cause) {
    for (Period period : List.copyOf(periods)) {
      if (period.done || !period.lease.equals(lease)) {
        continue;
      }
      // The lease of a claim is released only when the work is finished.
      period.done = cause == LeaseEnd.RELEASED;
      if (!period.done) {
        periods.remove(period);
      }
      OnceChange change = period.done ? OnceChange.DONE : OnceChange.FREED;
      model.history.once(change, period.name, period.period, period.token);
    }
  }

  long weight() {
    long sum = 0;
    for (Bytes name : latches.keySet()) {
      sum += 200 + name.length();
      for (Bytes id : latches.get(name).arrived) {
        sum += 80 + id.length();
      }
    }
    for (Period period : periods) {
      sum += 512 + period.name.length();
    }
    return sum;
  }
}
