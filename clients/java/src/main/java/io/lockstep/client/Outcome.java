package io.lockstep.client;

/** Says whether a failed call changed the state of the cluster. */
public enum Outcome {
  /** The cluster applied the request, although the call failed. */
  APPLIED,
  /** The cluster has not applied the request and never will. */
  NOT_APPLIED,
  /** The cluster may have applied the request, or may still apply it. */
  UNKNOWN
}
