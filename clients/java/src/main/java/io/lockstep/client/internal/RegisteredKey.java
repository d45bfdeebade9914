package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.Grant.State;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Lease;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.PutOption;
import io.lockstep.client.Registration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Keeps a key on a lease, and creates both again after a loss. */
final class RegisteredKey implements Registration {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final LeaseClient leases;
  private final Api api;
  private final KeyValues kv;
  private final String key;
  private final Duration ttl;
  private final AtomicBoolean repairing = new AtomicBoolean();

  /** Orders the writes, so that the last one has the newest value. */
  private final ReentrantLock writing = new ReentrantLock();

  private Bytes value;
  private volatile @Nullable HeldLease lease;

  /** The revision of the last successful write. */
  private volatile long revision;

  private volatile boolean written;
  private volatile boolean taken;
  private volatile boolean closed;

  private RegisteredKey(LeaseClient leases, KeyValues kv, String key, String value, Duration ttl) {
    this.leases = leases;
    this.api = leases.api;
    this.kv = kv;
    this.key = key;
    this.value = Bytes.of(value);
    this.ttl = ttl;
  }

  static Registration create(
      LeaseClient leases, KeyValues kv, String key, String value, Duration ttl) {
    RegisteredKey registration = new RegisteredKey(leases, kv, key, value, ttl);
    // Without the permission to read, the client would never notice a deletion.
    kv.get(key);
    leases.registrations.add(registration);
    try {
      registration.write();
    } catch (RuntimeException e) {
      registration.markClosed();
      discard(registration.lease);
      throw e;
    }
    return registration;
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public boolean isRegistered() {
    Lease present = lease;
    return !closed && written && present != null && present.isHeld();
  }

  @Override
  public boolean isTaken() {
    return taken;
  }

  @Override
  public void update(String newValue) {
    Bytes bytes = Bytes.of(newValue);
    writing.lock();
    try {
      replaceValue(bytes);
    } finally {
      writing.unlock();
    }
  }

  private void replaceValue(Bytes bytes) {
    Bytes before = value;
    value = bytes;
    try {
      write();
    } catch (LockstepException e) {
      if (!Failures.isTemporary(e) && (e.status() == 413 || e.status() == 422)) {
        value = before; // No retry could write this value.
      }
      api.threads.tasks.tryExecuteNow(this::repair); // Otherwise the next renewal repairs it.
      throw e;
    }
  }

  @Override
  public void close() {
    markClosed();
    Lease present = lease;
    if (present != null) {
      present.close();
    }
  }

  void closeInBackground() {
    markClosed();
    HeldLease present = lease;
    if (present != null) {
      present.closeInBackground();
    }
  }

  private void markClosed() {
    closed = true;
    leases.registrations.remove(this);
  }

  private void write() {
    writing.lock();
    try {
      Lease old = lease;
      written = false;
      requireOpen();
      try {
        put(old == null || old.state() == State.LOST ? newLease() : old);
      } catch (GrantLostException e) {
        // The lease has ended, and no renewal has shown that yet.
        put(newLease());
      }
      written = true;
    } finally {
      writing.unlock();
    }
  }

  private void put(Lease on) {
    revision = kv.put(Bytes.of(key), value, PutOption.lease(on.id()));
    taken = false;
  }

  private Lease newLease() {
    requireOpen();
    Lease old = lease;
    HeldLease created = leases.create(ttl, Map.of());
    lease = created;
    discard(old);
    if (closed) {
      discard(created);
    }
    requireOpen();
    created.onLost(this::repair);
    created.onRenewed(this::checkKey);
    return created;
  }

  /** Runs after each renewal. */
  void checkKey() {
    long expected = revision;
    try {
      if (isRegistered() && !mayStay(kv.get(key), expected)) {
        discardWrite(expected);
      }
    } catch (LockstepException e) {
      return; // The next renewal checks again.
    }
    repair();
  }

  /**
   * Whether the key shows the write at that revision, or a later one that has taken it off the
   * lease. The latter stays, so that two clients do not fight over the key.
   */
  private boolean mayStay(Optional<KeyValue> found, long expected) {
    Lease present = lease;
    if (found.isEmpty() || present == null) {
      return false;
    }
    long actual = found.get().modRevision();
    boolean isOnLease = found.get().lease().equals(Optional.of(present.id()));
    boolean isTaken = actual > expected && !isOnLease;
    if (isTaken && !taken) {
      api.log.warn(
          "Another client has written the key '"
              + key
              + "', so it no longer shows this registration. Give each instance its own key.");
    }
    taken = isTaken;
    return actual == expected || isTaken;
  }

  /** Does nothing if an update has written the key since that revision. */
  private void discardWrite(long expected) {
    writing.lock();
    try {
      if (revision == expected) {
        written = false;
      }
    } finally {
      writing.unlock();
    }
  }

  private void repair() {
    while (needsRepair() && repairing.compareAndSet(false, true)) {
      try {
        writeUntilRepaired();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } finally {
        repairing.set(false);
      }
    }
  }

  private void writeUntilRepaired() throws InterruptedException {
    for (boolean logged = false; needsRepair(); logged = true) {
      try {
        write();
        api.log.info("The key '" + key + "' is registered again.");
      } catch (LockstepException e) {
        if (!logged && needsRepair()) {
          api.log.warn(
              "The key '" + key + "' is not registered. The client retries. " + e.getMessage());
        }
        api.pause(RETRY_PAUSE);
      }
    }
  }

  private boolean needsRepair() {
    Lease present = lease;
    return !closed
        && !api.isClosed()
        && (!written || present == null || present.state() == State.LOST);
  }

  private void requireOpen() {
    if (closed) {
      String message = "The registration of '" + key + "' is closed. Register the key again.";
      throw new LockstepException("closed", Outcome.NOT_APPLIED, message);
    }
  }

  private static void discard(@Nullable Lease unused) {
    try {
      if (unused != null) {
        unused.close();
      }
    } catch (LockstepException ignored) {
      // The client deletes the lease in the background, or it expires.
    }
  }

  @Override
  public String toString() {
    return "Registration[" + key + "]";
  }
}
