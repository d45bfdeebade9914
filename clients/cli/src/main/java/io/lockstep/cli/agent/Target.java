package io.lockstep.cli.agent;

import io.lockstep.client.WatchEvent;
import java.io.IOException;

/** The file or folder that a sync keeps equal to the keys. */
interface Target {
  /** Runs directly before readers get other contents. */
  interface BeforeChange {
    void run() throws IOException;
  }

  /** Takes the whole state or the changes of a revision. It writes nothing. */
  void accept(WatchEvent event);

  /** Whether the last revision has no key that gives a file. */
  boolean isEmpty();

  /**
   * Shows the last revision to readers. After a failure it may be called again.
   *
   * @return false if readers had these contents already
   */
  boolean write(BeforeChange beforeChange) throws IOException;
}
