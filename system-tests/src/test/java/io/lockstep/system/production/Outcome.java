package io.lockstep.system.production;

/** What a client knows about its request. */
enum Outcome {
  DONE,
  NOT_APPLIED,
  UNKNOWN
}
