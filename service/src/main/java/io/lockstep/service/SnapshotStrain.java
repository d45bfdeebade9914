package io.lockstep.service;

/** The part of a {@link MemberReport} that shows how a snapshot limits the member. */
public enum SnapshotStrain {
  /** Also stands for a member whose version of Lockstep does not report this. */
  NONE(0),
  /** The member writes a snapshot, and its heap is nearly full. */
  SHORT_OF_MEMORY(1),
  /** See {@link Coordinator#isLoading}. */
  LOADING(2);

  final int code;

  SnapshotStrain(int code) {
    this.code = code;
  }

  static SnapshotStrain of(CoordinatorParts parts) {
    if (parts.views().get().isUnloaded()) {
      return LOADING;
    }
    return parts.raft().isShortOfMemory() ? SHORT_OF_MEMORY : NONE;
  }

  /** A code of a later version counts as {@link #NONE}. */
  static SnapshotStrain ofCode(int code) {
    for (SnapshotStrain strain : values()) {
      if (strain.code == code) {
        return strain;
      }
    }
    return NONE;
  }
}
