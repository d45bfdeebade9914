package io.lockstep.cli.check;

import io.lockstep.linearizability.ListTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads some lists, and then appends to some of them if none has changed. It moves to a new folder
 * after a while, so the lists stay short, and each folder can be checked alone. Thread-safe.
 */
public final class ListWorkload {
  /** Only steps with a successful read count, so a folder outlasts an outage. */
  private static final int STEPS_OF_FOLDER = 100;

  /** The last steps only read, and so reveal a lost write. */
  private static final int LAST_READS = 10;

  private static final class Folder {
    final ListHistory history;
    int steps;
    int running;

    Folder(String name) {
      history = new ListHistory(name, new ArrayList<>());
    }
  }

  private final String prefix;
  private final LongSupplier micros;
  private final AtomicLong values = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();
  private Folder current;
  private int folders;

  public ListWorkload(String prefix, LongSupplier micros) {
    this.prefix = prefix;
    this.micros = micros;
    current = new Folder(prefix + "0/");
  }

  /** Runs a read, and usually a write. Returns the history that this step has completed, if any. */
  public @Nullable ListHistory step(String client, ListStore store, Random random) {
    Folder folder;
    boolean writes;
    lock.lock();
    try {
      folder = current;
      folder.running++;
      writes = folder.steps < STEPS_OF_FOLDER - LAST_READS;
    } finally {
      lock.unlock();
    }
    return end(folder, perform(client, store, random, folder.history.folder(), writes));
  }

  private List<ListTransaction> perform(
      String client, ListStore store, Random random, String folder, boolean writes) {
    List<String> keys = new ArrayList<>(ListStore.KEYS);
    Collections.shuffle(keys, random);
    List<String> chosen = keys.subList(0, 2 + random.nextInt(2));
    long invoked = micros.getAsLong();
    Map<String, String> texts = store.read(folder, chosen);
    if (texts == null) {
      return List.of();
    }
    Map<String, List<Long>> lists = new TreeMap<>();
    texts.forEach((key, text) -> lists.put(key, ListStore.listOf(text)));
    ListTransaction read =
        new ListTransaction(
            client,
            values.incrementAndGet(),
            lists,
            Set.of(),
            ListTransaction.Outcome.COMMITTED,
            invoked,
            micros.getAsLong());
    if (!writes) {
      return List.of(read);
    }
    Map<String, List<Long>> conditions = new TreeMap<>(lists);
    conditions.keySet().retainAll(chosen);
    Set<String> appends = new TreeSet<>(chosen.subList(0, 1 + random.nextInt(2)));
    ListTransaction planned =
        new ListTransaction(
            client,
            values.incrementAndGet(),
            conditions,
            appends,
            ListTransaction.Outcome.UNKNOWN,
            micros.getAsLong(),
            Long.MAX_VALUE);
    return List.of(read, planned.ended(store.write(folder, planned), micros.getAsLong()));
  }

  private @Nullable ListHistory end(Folder folder, List<ListTransaction> performed) {
    lock.lock();
    try {
      folder.history.transactions().addAll(performed);
      if (!performed.isEmpty() && ++folder.steps == STEPS_OF_FOLDER) {
        current = new Folder(prefix + ++folders + "/");
      }
      return --folder.running == 0 && folder != current ? folder.history : null;
    } finally {
      lock.unlock();
    }
  }

  /** The history of the last folder. All steps must have ended. */
  public ListHistory remaining() {
    return current.history;
  }
}
