package io.lockstep.service;

/**
 * Receives the result of one request: exactly one call, on any thread, possibly before the
 * submitting method returns. Must not block.
 */
@FunctionalInterface
public interface SubmissionCallback {
  void answer(SubmissionResult answer);
}
