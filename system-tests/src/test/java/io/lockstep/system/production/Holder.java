package io.lockstep.system.production;

import java.util.Set;

/** A healthy client that holds one grant. */
interface Holder {
  /** Waits until the cluster confirms the grant or it is lost. Returns all harm so far. */
  Set<Harm> confirm() throws Exception;

  void close() throws Exception;
}
