package io.lockstep.kv.command;

import java.util.List;

/** A command that is applied only if all its guards hold. */
public interface Guarded {
  List<LockGuard> guards();
}
