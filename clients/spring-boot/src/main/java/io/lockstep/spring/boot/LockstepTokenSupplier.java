package io.lockstep.spring.boot;

import java.util.function.Supplier;

/**
 * A bean of this type gives the client its token, in place of the properties. The client calls it
 * as {@link io.lockstep.client.Lockstep.Builder#tokenSupplier} describes.
 */
@FunctionalInterface
public interface LockstepTokenSupplier extends Supplier<String> {}
