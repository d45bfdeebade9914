package io.lockstep.kv.model;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AnswersFull;
import io.lockstep.kv.command.Failure.GrantForgotten;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.RequestMismatch;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.FirstOutcome;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.QuotaExemption;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.OutcomeOnly;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.Proclaimed;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.TtlKeyPut;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Contract (Idempotent requests): the stored answers. */
public final class ModelAnswers {
  private static final Pattern SESSION_KEY =
      Pattern.compile("lockstep-session:(.+):(0|[1-9][0-9]{0,17})", Pattern.DOTALL);

  /** The result of a request's first attempt, with its idempotency key. */
  public record Answer(
      RequestKey key, long index, long revision, long time, Result result, int bytes) {}

  /** The oldest is first. */
  public final List<Answer> all = new ArrayList<>();

  private final KvModel model;

  ModelAnswers(KvModel model) {
    this.model = model;
  }

  AppliedResult applyOnce(Request request) {
    RequestKey key = request.key();
    if (key == null) {
      return newResult(model.execute(request));
    }
    Answer known = find(key.scope(), key.text());
    if (known != null) {
      return known.key().isSameRequest(key)
          ? replay(known, model.index)
          : newResult(new RequestMismatch());
    }
    Answer latest = model.level < 3 ? null : latestOfSession(key);
    if (latest != null && numberOf(latest.key()) > numberOf(key)) {
      return newResult(new Failure.RequestSuperseded());
    }
    all.remove(latest);
    Command command = request.command();
    boolean hasRoom = makeRoom(command) || model.level >= 4 && hasLessThanItsShare(key.scope());
    QuotaExemption exemption = QuotaExemption.of(command, model.level);
    if (!hasRoom && (model.level < 4 || !passesFullTable(exemption))) {
      if (latest != null) {
        all.add(latest);
        all.sort(Comparator.comparingLong(Answer::index));
      }
      return newResult(new AnswersFull(Math.min(all.size(), model.limits.storedAnswersMax())));
    }
    long revision = model.revision();
    Result result = model.execute(request);
    if (!hasRoom
        && latest == null
        && exemption != QuotaExemption.SERVICE
        && exemption != QuotaExemption.SETTING) {
      boolean changed = model.revision() > revision;
      if (exemption == QuotaExemption.DELETE) {
        if (!changed && !(result instanceof Result.Done)) {
          return newResult(new AnswersFull(Math.min(all.size(), model.limits.storedAnswersMax())));
        }
      } else if (exemption == QuotaExemption.RENEWAL
          || exemption == QuotaExemption.CHANGE
          || !(changed
              || result instanceof Result.LeaseRevoked
              || result instanceof Result.LockForced)) {
        return newResult(result);
      }
    }
    Result stored = toStore(result);
    all.add(new Answer(key, model.index, model.revision(), model.now, stored, length(stored)));
    return newResult(result);
  }

  private boolean passesFullTable(QuotaExemption exemption) {
    return switch (exemption) {
      case NONE -> false;
      case RENEWAL, RELEASE, CHANGE -> true;
      case DELETE -> isBelow(all, 3, 2);
      case SETTING, SERVICE -> model.level < 10 ? isBelow(all, 3, 2) : isBelow(all, 7, 4);
    };
  }

  private boolean hasLessThanItsShare(String user) {
    long users = all.stream().map(answer -> answer.key().scope()).distinct().count();
    List<Answer> own = all.stream().filter(answer -> answer.key().scope().equals(user)).toList();
    return isBelow(all, 2, 1) && isBelow(own, 1, users);
  }

  /** Whether {@code answers} take less than a fraction of the table's limits. */
  private boolean isBelow(List<Answer> answers, long numerator, long denominator) {
    long quota = model.limits.quotaBytes();
    return answers.size() * denominator < model.limits.storedAnswersMax() * numerator
        && (quota == 0 || weight(answers) * denominator < quota / 4 * numerator);
  }

  private @Nullable Answer latestOfSession(RequestKey key) {
    String session = sessionOf(key);
    return all.stream()
        .filter(answer -> session != null && answer.key().scope().equals(key.scope()))
        .filter(answer -> Objects.equals(session, sessionOf(answer.key())))
        .max(Comparator.comparingLong(answer -> numberOf(answer.key())))
        .orElse(null);
  }

  private static @Nullable String sessionOf(RequestKey key) {
    Matcher matcher = SESSION_KEY.matcher(textOf(key));
    return matcher.matches() ? matcher.group(1) : null;
  }

  private static long numberOf(RequestKey key) {
    String text = textOf(key);
    return Long.parseLong(text.substring(text.lastIndexOf(':') + 1));
  }

  private static String textOf(RequestKey key) {
    return new String(key.text().toArray(), StandardCharsets.ISO_8859_1);
  }

  /**
   * Shortens a result that is too long to store. A grant or ticket for several locks keeps only its
   * first lock. If the result is still too long, only its outcome is stored.
   */
  private Result toStore(Result result) {
    Result withFirstLock =
        switch (result) {
          case LockGranted granted -> granted.with(List.of());
          case LockQueued queued -> queued.with(List.of());
          default -> result;
        };
    for (Result candidate : List.of(result, withFirstLock)) {
      if (length(candidate) <= model.limits.storedAnswerBytesMax()) {
        return candidate;
      }
    }
    return new OutcomeOnly(result instanceof Result.Success);
  }

  /**
   * Marks a stored ticket as granted, so that a retry learns this even after the grant has ended.
   */
  void granted(TicketId ticket) {
    all.replaceAll(answer -> {
      boolean isTicket = answer.index() == ticket.index() && answer.result() instanceof LockQueued;
      return isTicket ? grantedTicket(answer, (LockQueued) answer.result()) : answer;
    });
  }

  private static Answer grantedTicket(Answer answer, LockQueued queued) {
    LockQueued granted =
        new LockQueued(queued.name(), queued.ticket(), queued.lease(), 0, 0, queued.otherNames());
    return new Answer(
        answer.key(), answer.index(), answer.revision(), answer.time(), granted, length(granted));
  }

  /** Replaces a stored ticket by the outcome of its wait, which a retry then gets. */
  void storeOutcome(TicketId ticket, Failure outcome) {
    if (model.level < 2) {
      return;
    }
    all.replaceAll(answer -> {
      boolean isWaiting =
          answer.index() == ticket.index()
              && answer.result() instanceof LockQueued queued
              && !queued.wasGranted();
      return isWaiting
          ? new Answer(
              answer.key(),
              answer.index(),
              answer.revision(),
              answer.time(),
              outcome,
              length(outcome))
          : answer;
    });
  }

  private AppliedResult newResult(Result result) {
    return new AppliedResult(model.index, model.revision(), false, result);
  }

  /**
   * Removes the oldest results while the table is full. Returns false if they have not yet been
   * stored for the minimum time.
   */
  private boolean makeRoom(Command command) {
    long quarter = model.limits.quotaBytes() / 4;
    long bytesMax = model.level < 4 && releasesOrRenews(command) ? 2 * quarter : quarter;
    BooleanSupplier full =
        () ->
            all.size() >= model.limits.storedAnswersMax()
                || model.limits.quotaBytes() > 0 && weight() >= bytesMax;
    return model.limits.storedAnswersMax() > 0 && removeWhile(full, 64);
  }

  /**
   * Removes up to {@code most} of the oldest results while {@code full} is true. Returns false if
   * the next result has not yet been stored for the minimum time.
   */
  boolean removeWhile(BooleanSupplier full, int most) {
    for (int i = 0; i < most && full.getAsBoolean(); i++) {
      if (all.isEmpty()
          || model.now - all.getFirst().time() < model.limits.storedAnswerMillisMin()) {
        return false;
      }
      all.removeFirst();
    }
    return true;
  }

  private static boolean releasesOrRenews(Command command) {
    return switch (command) {
      case Command.Renew _, Command.LeaseRevoke _, Command.Transfer _ -> true;
      case Command.LockRelease _,
          Command.CancelWait _,
          Command.ConfirmWaiter _,
          Command.LockForce _ ->
          true;
      case Command.ReleaseAfter _, Command.RenewWithTtl _ -> true;
      case Command.Delete _, Command.DeletePrefix _ -> true;
      case Command.RemoveLatch _, Command.FinishOnce _ -> true;
      case Command.RemoveOnce _, Command.ReopenPeriod _, Command.RemovePool _ -> true;
      case Command.Txn(Transaction transaction, var guards) -> transaction.onlyRemoves();
      case Command.ServerAlive _, Command.Compact _, Command.SetLimits _ -> true;
      case Command.AnnounceAddress _, Command.PublishKey _, Command.FirstQuota _ -> true;
      case Command.RaiseLevel _, Command.RaiseRevision _, Command.EtcdCompact _ -> true;
      case Command.SetQuota _ -> true;
      case Command.ReleaseShards _, Command.RemoveWorker _, Command.DeleteGroup _ -> true;
      case Command.DrainWorkers drain -> !drain.cancel();
      case Command.ServerGone _,
          Command.BreakDeadlock _,
          Command.ForgetJob _,
          Command.PauseJob _,
          Command.SetLeaderZone _ ->
          true;
      default -> false;
    };
  }

  void removeOld() {
    for (int i = 0; i < 64 && !all.isEmpty(); i++) {
      if (model.now - all.getFirst().time() > model.limits.storedAnswerMillisMax()) {
        all.removeFirst();
      }
    }
  }

  public @Nullable Answer find(String scope, Bytes text) {
    return all.stream()
        .filter(answer -> answer.key().scope().equals(scope) && answer.key().text().equals(text))
        .findFirst()
        .orElse(null);
  }

  /**
   * Contract (Idempotent requests): a replayed answer states the time that a lease has left now.
   */
  public AppliedResult replay(Answer answer, long index) {
    Result current = current(answer.result());
    boolean sameKind = current.getClass() == answer.result().getClass();
    long revision = sameKind ? answer.revision() : model.revision();
    return new AppliedResult(index, revision, true, firstOutcome(answer, current), current);
  }

  /** Reports whether the first attempt took effect, which the replayed result may not show. */
  private static FirstOutcome firstOutcome(Answer answer, Result current) {
    Result stored = answer.result();
    if (stored instanceof Renewed storedRenewals && current instanceof Renewed currentRenewals) {
      for (int i = 0; i < storedRenewals.results().size(); i++) {
        if (!storedRenewals.results().get(i).equals(currentRenewals.results().get(i))
            && currentRenewals.results().get(i) instanceof Refused) {
          return FirstOutcome.APPLIED;
        }
      }
      return FirstOutcome.SHOWN_BY_RESULT;
    }
    if (stored instanceof Failure || !(current instanceof Failure)) {
      return FirstOutcome.SHOWN_BY_RESULT;
    }
    if (!(stored instanceof LockQueued queued)) {
      return FirstOutcome.APPLIED;
    }
    if (queued.position() == 0) {
      return FirstOutcome.APPLIED;
    }
    boolean createdTheTicket = queued.ticket().index() == answer.index();
    return createdTheTicket ? FirstOutcome.SHOWN_BY_RESULT : FirstOutcome.UNKNOWN;
  }

  private Result current(Result first) {
    return switch (first) {
      case LeaseGranted granted -> leaseGranted(granted);
      case PeriodClaimed claimed ->
          model.leases.get(claimed.lease()) == null
              ? model.leases.missingLeaseFailure(claimed.lease())
              : claimed.expiringIn(model.leases.expiresIn(claimed.lease()));
      case WorkerLeased worker ->
          model.leases.get(worker.lease()) == null
              ? model.leases.missingLeaseFailure(worker.lease())
              : worker.expiringIn(model.leases.expiresIn(worker.lease()));
      case Renewed renewed -> new Renewed(renewed.results().stream().map(this::updated).toList());
      case TtlKeyPut put ->
          model.leases.get(put.meta().lease()) == null
              ? model.leases.missingLeaseFailure(put.meta().lease())
              : withExpiry(put, model.leases.expiresIn(put.meta().lease()));
      case TxnDone done ->
          new TxnDone(
              done.then(),
              done.results().stream()
                  .map(one ->
                      current(one) instanceof Result.Success now
                          ? now
                          : withExpiry((TtlKeyPut) one, 0))
                  .toList());
      case Proclaimed proclaimed -> {
        GrantReference claim = new GrantReference.ByToken(proclaimed.token());
        yield model.locks.holds(proclaimed.name(), claim)
            ? proclaimed
            : model.locks.results.lost(proclaimed.name(), claim);
      }
      case LockGranted granted -> lockGranted(granted);
      case LockQueued queued -> model.locks.results.ticket(queued.ticket());
      case LockHeld held -> updated(held);
      case LastBusyLock(LockName name, LockHeld held) -> new LastBusyLock(name, updated(held));
      case NotHolder(HolderInfo holder) -> new NotHolder(holder == null ? null : updated(holder));
      case GrantForgotten(HolderInfo holder) ->
          new GrantForgotten(holder == null ? null : updated(holder));
      default -> model.shards.replayed(first);
    };
  }

  private static TtlKeyPut withExpiry(TtlKeyPut put, long millis) {
    return new TtlKeyPut(put.meta(), put.created(), put.ttlMillis(), millis);
  }

  private Result leaseGranted(LeaseGranted granted) {
    LeaseId id = granted.lease();
    return model.leases.get(id) == null
        ? model.leases.missingLeaseFailure(id)
        : new LeaseGranted(id, model.leases.get(id).ttl, model.leases.expiresIn(id));
  }

  private LockHeld updated(LockHeld held) {
    if (held.holder() == null) {
      return held;
    }
    HolderInfo holder = updated(held.holder());
    long prolongedMillis = holder.expiresInMillis() - held.holder().expiresInMillis();
    long retry = holder.expiresInMillis() == 0 ? 0 : held.retryAfterMillis() + prolongedMillis;
    return new LockHeld(held.reason(), holder, retry, held.queueLength());
  }

  private Result lockGranted(LockGranted granted) {
    ModelLocks.Lock lock = model.locks.byName.get(granted.name());
    ModelLocks.Grant grant =
        lock == null ? null : lock.find(candidate -> candidate.ticket().equals(granted.ticket()));
    if (grant != null) {
      return model.locks.results.ticket(granted.ticket());
    }
    return model.leases.get(granted.lease()) == null
        ? model.leases.missingLeaseFailure(granted.lease())
        : new TicketEnded(granted.ticket());
  }

  private RenewalResult updated(RenewalResult result) {
    return switch (result) {
      case Refused refused -> refused;
      case Polled polled ->
          switch (current(polled.state())) {
            case Result.Success state -> new Polled(state);
            case Failure failure -> new Refused(failure);
            case OutcomeOnly none ->
                throw new IllegalStateException("a poll has no outcome without a result");
          };
      case Held held -> {
        LockGranted stored = held.grant();
        ModelLocks.Lock lock = model.locks.byName.get(stored.name());
        ModelLocks.Grant grant =
            lock == null ? null : lock.find(one -> one.ticket().equals(stored.ticket()));
        yield grant == null
            ? new Refused(
                model.locks.results.lost(stored.name(), new GrantReference.ByLease(stored.lease())))
            : new Held(model.locks.results.granted(lock, grant));
      }
      case Alive alive ->
          model.leases.get(alive.lease()) == null
              ? new Refused(model.leases.missingLeaseFailure(alive.lease()))
              : new Alive(
                  alive.lease(),
                  alive.ttlMillis(),
                  model.leases.expiresIn(alive.lease()),
                  alive.grants() == null ? null : model.leases.report(alive.lease()),
                  alive.maxTimestampMillis());
    };
  }

  private HolderInfo updated(HolderInfo stored) {
    boolean runs = model.leases.get(stored.lease()) != null;
    return new HolderInfo(
        stored.owner(),
        stored.token(),
        stored.lease(),
        stored.sinceRevision(),
        runs ? model.leases.expiresIn(stored.lease()) : 0);
  }

  private static int length(Result result) {
    ByteWriter out = new ByteWriter(64);
    ResultCodec.write(out, result);
    return out.size();
  }

  long weight() {
    return weight(all);
  }

  private static long weight(List<Answer> answers) {
    long sum = 0;
    for (Answer answer : answers) {
      RequestKey key = answer.key();
      sum += 400 + answer.bytes() + key.scope().length();
      sum += key.text().length() + key.fingerprint().length();
    }
    return sum;
  }
}
