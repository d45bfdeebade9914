package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;

/** The name of a job: that of a lock, or of work that is done once in a period. Ordered by text. */
public record JobName(Bytes text, boolean isLock) implements Comparable<JobName> {
  public ObjectKind kind() {
    return isLock ? ObjectKind.LOCK : ObjectKind.ONCE;
  }

  @Override
  public int compareTo(JobName other) {
    int order = text.compareTo(other.text);
    return order != 0 ? order : Boolean.compare(isLock, other.isLock);
  }
}
