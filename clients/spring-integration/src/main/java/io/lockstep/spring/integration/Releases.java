package io.lockstep.spring.integration;

import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import java.lang.System.Logger.Level;

/** Releases grants for callers that cannot report a failure. */
final class Releases {
  private Releases() {}

  static void closeInBackground(Grant grant) {
    Thread closer = new Thread(() -> closeOrLog(grant), "lockstep-release");
    closer.setDaemon(true);
    try {
      closer.start();
    } catch (OutOfMemoryError noThread) {
      closeOrLog(grant);
    }
  }

  static void closeOrLog(Grant grant) {
    try {
      grant.close();
    } catch (LockstepException e) {
      ThreadLocks.LOG.log(
          Level.WARNING, "Cannot release the lock ''{0}'': {1}", grant.name(), e.getMessage());
    }
  }
}
