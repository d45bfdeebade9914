package io.lockstep.sim;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The extra clients of a run, with the latch and the period that they use at present. */
final class ExtraClients {
  private static final int FIRST_INDEX = 2_000;
  private static final int LOCK_CLIENTS = 3;
  private static final int PRIMITIVES_CLIENTS = 3;
  private static final int MULTI_LOCK_CLIENTS = 3;

  private final Consumer<Feature> tally;
  private final List<ExtraClient> extraClients = new ArrayList<>();
  private int latch;
  private int period;

  /** Creates the clients; {@code tally} counts each successful use of a {@link Feature}. */
  ExtraClients(SystemWorkload workload, Consumer<Feature> tally) {
    this.tally = tally;
    Set<Feature> features = Feature.of(workload.cluster().settings().seed());
    EnumSet<Feature> forLockClients = Feature.forLockClients(features);
    EnumSet<Feature> forPrimitivesClients = Feature.forPrimitivesClients(features);
    EnumSet<Feature> forMultiLockClients = Feature.forMultiLockClients(features);
    for (int i = 0; i < LOCK_CLIENTS && !forLockClients.isEmpty(); i++) {
      extraClients.add(new LockKindsClient(workload, FIRST_INDEX + i, forLockClients));
    }
    for (int i = 0; i < PRIMITIVES_CLIENTS && !forPrimitivesClients.isEmpty(); i++) {
      extraClients.add(
          new PrimitivesClient(workload, FIRST_INDEX + LOCK_CLIENTS + i, forPrimitivesClients));
    }
    for (int i = 0; i < MULTI_LOCK_CLIENTS && !forMultiLockClients.isEmpty(); i++) {
      extraClients.add(
          new MultiLockClient(
              workload, FIRST_INDEX + LOCK_CLIENTS + PRIMITIVES_CLIENTS + i, forMultiLockClients));
    }
  }

  void start() {
    extraClients.forEach(ExtraClient::pause);
  }

  void used(Feature feature) {
    tally.accept(feature);
  }

  /** Returns the number of the latch that all extra clients use at present. */
  int latch() {
    return latch;
  }

  /** A latch has opened, so the clients go on with the next one. */
  void opened(int number) {
    latch = Math.max(latch, number + 1);
  }

  /** Returns the number of the period whose work is to be done at present. */
  int period() {
    return period;
  }

  /** The work of a period is done, so the clients go on with the next one. */
  void periodDone(int number) {
    period = Math.max(period, number + 1);
  }

  /** Returns an extra client to which an election may be transferred. */
  static String candidate(int number) {
    return "g" + (FIRST_INDEX + number % LOCK_CLIENTS);
  }
}
