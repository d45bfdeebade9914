package io.lockstep.cli.etcd;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.RevisionRaise;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Bytes;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes a range of Lockstep equal to that of etcd, and keeps it so. For one thread. */
final class Mirror implements AutoCloseable {
  private static final int PASSES_MAX = 5;
  private static final Duration BATCH_TIME = Duration.ofMillis(100);
  private static final Duration LEASE_UPDATE_TIME = Duration.ofSeconds(10);

  /** The result of a pass over etcd's keys at one revision. */
  record Pass(long etcdRevision, long keys, long differences) {}

  private final Gateway etcd;
  private final HttpApi api;
  private final Gateway lockstep;
  private final KeyRange range;
  private final KeyWriter writer;
  private final LeaseKeeper keeper;
  private final LeaseCopies leases;
  private volatile Supplier<String> progress = () -> "reading etcd";

  Mirror(Gateway etcd, HttpApi api, KeyRange range) {
    this.etcd = etcd;
    this.api = api;
    this.range = range;
    lockstep = new Gateway("Lockstep", api, null);
    writer = new KeyWriter(lockstep);
    keeper = new LeaseKeeper(api);
    leases = new LeaseCopies(etcd, lockstep, keeper);
  }

  /** Describes the present work. Any thread may ask. */
  String progress() {
    return progress.get();
  }

  int leases() {
    return keeper.ids().size();
  }

  /** Refuses to begin unless both sides respond, and Lockstep has no keys that must stay. */
  void checkTarget(boolean replace) throws InterruptedException {
    Json source = range.count(etcd);
    Json target = range.count(lockstep);
    if (clusterOf(source).equals(clusterOf(target))) {
      throw CommandException.usage(
          "ENDPOINT and --endpoints name the same cluster: give etcd as ENDPOINT");
    }
    long existing = Gateway.number(target, "count");
    if (existing > 0 && !replace) {
      throw CommandException.refused(
          "Lockstep already has "
              + Text.count(existing, "key")
              + (range.isEverything() ? "" : " with the prefix '" + range.prefix() + "'")
              + ". To repeat an import, add --replace, which also deletes the keys that etcd does"
              + " not have");
    }
  }

  private static String clusterOf(Json response) {
    return response.get("header").get("cluster_id").asText();
  }

  /**
   * Writes the keys that differ from etcd's current revision. If etcd compacts that revision, the
   * next pass reads a newer one, and has less to write.
   */
  Pass reconcile(String activity) throws InterruptedException {
    for (int pass = 1; ; pass++) {
      progress = () -> activity + " leases: " + leases();
      keeper.renewAll(); // Finds the copies that have expired, so that this pass replaces them.
      leases.update(range.isEverything());
      Json count = range.count(etcd);
      long revision = Gateway.revision(count);
      RevisionRaise.above(api, revision);
      try {
        return compare(activity, revision, Gateway.number(count, "count"), this::repair);
      } catch (GatewayException e) {
        if (!e.isCompacted() || pass == PASSES_MAX) {
          throw e;
        }
        writer.flush();
      }
    }
  }

  /** Deletes a copy before it writes the key, so that the key also gets a new create revision. */
  private void repair(Bytes key, @Nullable Entry original, @Nullable Entry copy)
      throws InterruptedException {
    if (copy != null) {
      writer.delete(key);
    }
    if (original != null) {
      writer.put(original);
    }
  }

  /** Fails unless Lockstep has the keys of a finished pass, and renews the leases a last time. */
  void verify(Pass pass) throws InterruptedException {
    if (pass.differences() > 0) {
      compare("comparing", pass.etcdRevision(), pass.keys(), Mirror::refuse);
    }
    if (!keeper.renewAll()) {
      throw CommandException.refused(
          "a lease has ended in Lockstep during the comparison: repeat the import with --replace");
    }
  }

  private static void refuse(Bytes key, @Nullable Entry original, @Nullable Entry copy) {
    throw CommandException.refused(
        "the key '"
            + key
            + "' "
            + (original == null ? "is only in Lockstep" : copy == null ? "is missing" : "differs")
            + " after the import. Stop the clients that write to Lockstep, and repeat the import"
            + " with --replace");
  }

  private Pass compare(String activity, long revision, long total, Comparison.Listener listener)
      throws InterruptedException {
    Comparison comparison = new Comparison(leases, revision, listener);
    progress = () -> activity + " keys: " + comparison.keys() + " of " + total;
    comparison.run(new RangeScan(etcd, range, revision), new RangeScan(lockstep, range, 0));
    writer.flush();
    return new Pass(revision, comparison.keys(), comparison.differences());
  }

  /** Applies etcd's changes after {@code revision} until {@code stop} is true. */
  void follow(long revision, BooleanSupplier stop) throws InterruptedException {
    long after = revision;
    while (true) {
      try (ChangeStream changes = new ChangeStream(etcd, range, after)) {
        follow(changes, stop);
      }
      if (stop.getAsBoolean()) {
        return;
      }
      after = reconcile("copying").etcdRevision(); // etcd has compacted the next changes.
    }
  }

  private void follow(ChangeStream changes, BooleanSupplier stop) throws InterruptedException {
    AtomicLong applied = new AtomicLong();
    progress = () -> "following etcd: " + Text.count(applied.get(), "change");
    long leasesUpdated = System.nanoTime();
    while (!stop.getAsBoolean() && !changes.isCanceled()) {
      long start = System.nanoTime();
      while (System.nanoTime() - start < BATCH_TIME.toNanos()) {
        List<Json> events = changes.poll(BATCH_TIME);
        for (Json event : events) {
          apply(event);
        }
        applied.addAndGet(events.size());
      }
      writer.flush();
      if (System.nanoTime() - leasesUpdated > LEASE_UPDATE_TIME.toNanos()) {
        leases.update(range.isEverything());
        leasesUpdated = System.nanoTime();
      }
    }
  }

  private void apply(Json event) throws InterruptedException {
    Entry entry = Entry.of(event.get("kv"));
    if (event.text("type", "PUT").equals("PUT") && leases.copy(entry.lease())) {
      writer.put(entry);
    } else {
      writer.delete(entry.key());
    }
  }

  /** Whether a client of etcd has written a key of the range after the revision of a pass. */
  boolean hasWritesAfter(Pass pass) throws InterruptedException {
    if (Gateway.revision(range.count(etcd)) == pass.etcdRevision()) {
      return false; // For the request below, etcd reads every value of the range.
    }
    Json request =
        range
            .message()
            .put("min_mod_revision", Long.toString(pass.etcdRevision() + 1))
            .put("keys_only", true)
            .put("limit", 1);
    return etcd.call("kv/range", request).has("kvs");
  }

  /** Whether etcd has fewer keys in the range than a pass has found. */
  boolean hasDeletionsAfter(Pass pass) throws InterruptedException {
    return Gateway.number(range.count(etcd), "count") < pass.keys();
  }

  /** Lockstep's current revision. */
  long revision() throws InterruptedException {
    return Gateway.revision(range.count(lockstep));
  }

  @Override
  public void close() {
    keeper.close();
  }
}
