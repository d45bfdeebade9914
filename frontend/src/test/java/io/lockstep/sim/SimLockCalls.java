package io.lockstep.sim;

import static io.lockstep.service.RequestRefusal.OVERLOADED;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Uses a lease and a lock for a client, which has at most one of each. */
final class SimLockCalls {
  private static final int LOCKS = 2;

  private final SystemWorkload workload;
  private final Chance chance;
  private final ClientCalls calls;
  private final int index;
  private final String name;
  private final ClientTurns turns;
  private final KeyCalls keys;
  private @Nullable LeaseId lease;
  private @Nullable Hold hold;
  private @Nullable Hold previous;

  SimLockCalls(
      SystemWorkload workload, ClientCalls calls, int index, ClientTurns turns, KeyCalls keys) {
    this.workload = workload;
    this.chance = workload.chance();
    this.calls = calls;
    this.index = index;
    this.name = "c" + index;
    this.turns = turns;
    this.keys = keys;
  }

  private long now() {
    return workload.simulation().now();
  }

  void useLease() {
    LeaseId current = lease;
    if (current == null) {
      grantLease();
    } else if (chance.oneIn(3)) {
      String value = name + "-" + turns.nextNumber();
      String key = "l/" + name + "/" + chance.below(2);
      Mutation mutation =
          new Mutation(name, new Call.Put(key, value, new Condition.Always()), value, false, now());
      LeaseBinding binding = new LeaseBinding.Attach(current);
      keys.mutate(
          mutation, KeyCalls.put(key, value, binding, new KeyCondition.Always(), List.of()), null);
    } else if (chance.oneIn(6)) {
      lease = null;
      if (hold != null && hold.lease.equals(current)) {
        giveUp();
      }
      submit(new Command.LeaseRevoke(current), result -> {});
    } else if (chance.oneIn(8)) {
      lease = null;
      grantLease();
    } else {
      renew(new Renewal.OfLease(current));
    }
  }

  private void grantLease() {
    long sentAt = now();
    long ttl = 1_000L + 500L * chance.below(3);
    submit(
        new Command.LeaseGrant(ttl, chance.nextLong()),
        result -> {
          if (result instanceof Result.LeaseGranted granted) {
            lease = granted.lease();
            workload.history().promised(granted.lease(), workload.safeUntil(sentAt, ttl));
          }
        });
  }

  private void renew(Renewal renewal) {
    long sentAt = now();
    Hold holding = hold;
    submit(
        new Command.Renew(List.of(renewal)),
        result -> {
          boolean ofLease = renewal instanceof Renewal.OfLease;
          Alive alive =
              result instanceof Result.Renewed renewed
                  ? Witness.alive(renewed.results().getFirst())
                  : null;
          if (!(result instanceof Result.Renewed)) {
            keys.unexpected(renewal, result);
          } else if (alive != null) {
            long safe = workload.safeUntil(sentAt, alive.expiresInMillis());
            workload.history().promised(alive.lease(), safe);
            if (!ofLease && holding != null && holding == hold) {
              holding.safeUntil(safe);
            }
          } else if (ofLease) {
            lease = null;
          } else {
            giveUp();
          }
        });
  }

  /** Sends a command without a key. {@code then} receives the result if there is one. */
  private void submit(Command command, Consumer<Result> then) {
    long turn = turns.current();
    calls.submit(
        null,
        command,
        answer -> {
          if (turns.isCurrent(turn) && answer instanceof SubmissionResult.Done done) {
            then.accept(done.applied().result());
          }
          if (command instanceof Command.Renew) {
            checkRenewalPassed(answer);
          }
          turns.end(turn, answer instanceof SubmissionResult.Done);
        });
  }

  /** Renews the lease during a flood of writes, in addition to the client's other calls. */
  void renewDuringFlood() {
    LeaseId current = lease;
    if (current != null) {
      Command renew = new Command.Renew(List.of(new Renewal.OfLease(current)));
      new ClientCalls(workload, index).submit(null, renew, this::checkRenewalPassed);
    }
  }

  private void checkRenewalPassed(SubmissionResult answer) {
    boolean overloaded =
        answer instanceof SubmissionResult.NotApplied(RequestRefusal refusal)
            && refusal == OVERLOADED;
    if (overloaded && workload.renewalsMustPass()) {
      workload.cluster().fail("renewals succeed under overload", name + " got " + answer);
    }
  }

  private void giveUp() {
    Hold ended = hold;
    if (ended != null) {
      ended.endAt(now());
      previous = ended;
      hold = null;
    }
  }

  void useLock() {
    Hold holding = hold;
    if (holding == null) {
      if (previous != null && chance.oneIn(3)) {
        putGuarded(previous);
      } else {
        acquire();
      }
    } else if (chance.oneIn(2)) {
      putGuarded(previous != null && chance.oneIn(4) ? previous : holding);
    } else if (chance.oneIn(3)) {
      renew(new Renewal.OfGrant(Bytes.utf8(holding.lock), holding.token));
    } else {
      giveUp();
      if (!chance.oneIn(4)) {
        GrantReference claim =
            chance.oneIn(2)
                ? new GrantReference.ByToken(holding.token)
                : new GrantReference.ByLease(holding.lease);
        submit(new Command.LockRelease(Bytes.utf8(holding.lock), claim), result -> {});
      } else {
        turns.end(turns.current(), false);
      }
    }
  }

  private void putGuarded(Hold grant) {
    String value = name + "-" + turns.nextNumber();
    String key = "g/" + grant.lock;
    Mutation mutation =
        new Mutation(name, new Call.Put(key, value, new Condition.Always()), value, true, now());
    workload.history().add(mutation);
    LockGuard guard = new LockGuard(Bytes.utf8(grant.lock), grant.token);
    long turn = turns.current();
    mutation.attempts++;
    calls.submit(
        null,
        KeyCalls.put(
            key, value, new LeaseBinding.Detach(), new KeyCondition.Always(), List.of(guard)),
        answer -> {
          if (answer instanceof SubmissionResult.Done done) {
            keys.completed(mutation, done);
            if (done.applied().result() instanceof Result.KeyPut put) {
              workload.history().guarded(grant.lock, grant.token, put.meta().modRevision());
            }
          } else if (answer instanceof SubmissionResult.NotApplied) {
            mutation.refused();
          }
          turns.end(turn, answer instanceof SubmissionResult.Done);
        });
  }

  private void acquire() {
    String lock = "lock" + chance.below(LOCKS);
    long turn = turns.current();
    RequestKey key = chance.oneIn(3) ? keys.requestKey("a" + turns.nextNumber()) : null;
    LockAttempts attempts =
        new LockAttempts(
            workload,
            calls,
            name,
            lock,
            lease,
            key,
            granted -> {
              if (turns.isCurrent(turn)) {
                hold = granted;
              }
            },
            responded -> turns.end(turn, responded));
    attempts.begin(() -> turns.isCurrent(turn) && !workload.isStopped());
  }
}
