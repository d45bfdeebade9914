package io.lockstep.sim;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The guests of a run, with the latch and the period that they use at present. */
final class Guests {
  private static final int FIRST_INDEX = 2_000;
  private static final int LOCK_GUESTS = 3;
  private static final int GATE_GUESTS = 3;
  private static final int TOGETHER_GUESTS = 3;

  private final Consumer<Offer> tally;
  private final List<Guest> guests = new ArrayList<>();
  private int latch;
  private int period;

  /** Creates the guests; {@code tally} counts each successful use of an {@link Offer}. */
  Guests(SystemWorkload workload, Consumer<Offer> tally) {
    this.tally = tally;
    Set<Offer> offers = Offer.of(workload.cluster().settings().seed());
    EnumSet<Offer> forLockGuests = Offer.forLockGuests(offers);
    EnumSet<Offer> forGateGuests = Offer.forGateGuests(offers);
    EnumSet<Offer> forTogetherGuests = Offer.forTogetherGuests(offers);
    for (int i = 0; i < LOCK_GUESTS && !forLockGuests.isEmpty(); i++) {
      guests.add(new LockGuest(workload, FIRST_INDEX + i, forLockGuests));
    }
    for (int i = 0; i < GATE_GUESTS && !forGateGuests.isEmpty(); i++) {
      guests.add(new GateGuest(workload, FIRST_INDEX + LOCK_GUESTS + i, forGateGuests));
    }
    for (int i = 0; i < TOGETHER_GUESTS && !forTogetherGuests.isEmpty(); i++) {
      guests.add(
          new TogetherGuest(
              workload, FIRST_INDEX + LOCK_GUESTS + GATE_GUESTS + i, forTogetherGuests));
    }
  }

  void start() {
    guests.forEach(Guest::pause);
  }

  void used(Offer offer) {
    tally.accept(offer);
  }

  /** Returns the number of the latch that all guests use at present. */
  int latch() {
    return latch;
  }

  /** A latch has opened, so the guests go on with the next one. */
  void opened(int number) {
    latch = Math.max(latch, number + 1);
  }

  /** Returns the number of the period whose work is to be done at present. */
  int period() {
    return period;
  }

  /** The work of a period is done, so the guests go on with the next one. */
  void periodDone(int number) {
    period = Math.max(period, number + 1);
  }

  /** Returns a guest to which an election may be transferred. */
  static String candidate(int number) {
    return "g" + (FIRST_INDEX + number % LOCK_GUESTS);
  }
}
