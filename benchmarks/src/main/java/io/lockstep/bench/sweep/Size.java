package io.lockstep.bench.sweep;

/** What a seed chooses, each with its range. */
enum Size {
  /** For a row without a size. */
  ONE(1, 1),
  LOCK_THREADS(56, 72),
  WAITING_THREADS(14, 18),
  EVENTS(17_000, 23_000),
  VALUE_BYTES(64, 256),
  OPEN_REQUESTS(400, 600),
  CHILDREN(9_000, 11_000),
  /** A transaction of etcd has at most 128 operations. */
  GETS(80, 120),
  /** A put of Lockstep's own API has at most 512 KiB. */
  GET_KIBIBYTES(448, 512),
  PUT_KIBIBYTES(56, 72),
  FILE_KEYS(90_000, 110_000),
  BACKUP_KEYS(180_000, 220_000),
  RESTART_KEYS(900_000, 1_100_000);

  final int min;
  final int max;

  Size(int min, int max) {
    this.min = min;
    this.max = max;
  }
}
