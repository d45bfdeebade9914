package io.lockstep.system.production;

/** What is wrong with one member. */
enum Sickness {
  SLOW_DISK,
  HUNG_DISK,
  FULL_DISK,
  TENTH_OF_A_CORE,
  THIN_LINK,
  /** A quarter of the others' heap, and a disk on which a snapshot takes long. */
  SMALL_HEAP,
  /** The disk hangs as soon as a snapshot begins. */
  SMALL_HEAP_AND_HUNG_DISK,
  /** The default heap and quota, and a disk on which a snapshot takes long. */
  LARGE_STATE;

  static final int DEFAULT_HEAP_MIB = 1_024;
  private static final int SMALL_HEAP_MIB = 256;

  int heapMebibytes() {
    return this == SMALL_HEAP || this == SMALL_HEAP_AND_HUNG_DISK
        ? SMALL_HEAP_MIB
        : DEFAULT_HEAP_MIB;
  }

  /** Half of the smallest heap that the member gets on this state, as the manual asks. */
  long quotaBytes() {
    return (this == LARGE_STATE ? DEFAULT_HEAP_MIB : SMALL_HEAP_MIB) * (1L << 20) / 2;
  }
}
