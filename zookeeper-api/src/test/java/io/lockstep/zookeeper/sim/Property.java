package io.lockstep.zookeeper.sim;

/** The invariants of this level. */
enum Property {
  WRITES("writes of a session take effect once and in order"),
  REPLIES("replies come in order"),
  READS("reads of the tree are linearizable"),
  EVENT_HAS_WATCH("an event follows the reply that set its watch"),
  EVENT_PRECEDES("an event precedes each reply that shows its change"),
  EPHEMERALS("an ephemeral node outlives its client's connection"),
  LOCK("one connected client holds the lock");

  final String text;

  Property(String text) {
    this.text = text;
  }
}
