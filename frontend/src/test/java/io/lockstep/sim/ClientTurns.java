package io.lockstep.sim;

/** Counts the turns of a client. It performs one action in each turn, and each turn ends once. */
final class ClientTurns {
  private final Runnable pause;
  private long turn;
  private long answered;
  private long number;

  /** Creates the counter before the first turn; {@code pause} runs after each turn. */
  ClientTurns(Runnable pause) {
    this.pause = pause;
  }

  void begin() {
    turn++;
  }

  /** Returns the present turn, to which a call that begins now belongs. */
  long current() {
    return turn;
  }

  /** Whether this turn is still in progress. */
  boolean isCurrent(long number) {
    return number == turn;
  }

  /** Ends a turn, unless it has ended. */
  void end(long number, boolean responded) {
    if (number == turn) {
      turn++;
      answered += responded ? 1 : 0;
      pause.run();
    }
  }

  /** Returns the number of turns with a response. */
  long answered() {
    return answered;
  }

  /** A number that the client has not used before. */
  long nextNumber() {
    return ++number;
  }
}
