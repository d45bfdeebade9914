package io.lockstep.system.production;

import java.util.Locale;

/** What can happen to a holder. */
enum Harm {
  /** A ZooKeeper client has lost its connection, so Curator would suspend its work. */
  DISCONNECTED,
  /** At most a quarter of the TTL was left. */
  IN_DOUBT,
  LOST;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
