package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The result of {@link KeyValues#tryAdd}.
 *
 * @param isAdded false if the sum would have been outside the bounds
 * @param value the counter after the call
 * @param expiresIn after a refusal, the time until the counter expires and a new window begins.
 *     Empty if the counter does not exist, and below cluster level 11
 */
public record Addition(boolean isAdded, long value, Optional<Duration> expiresIn) {}
