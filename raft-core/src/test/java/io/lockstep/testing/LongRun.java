package io.lockstep.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Marks a slow test that runs only with {@code -Dtests.long}, as in CI. Use it only if plain {@code
 * mvn verify} still has a quicker test of the same code.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(
    named = "tests.long",
    matches = "true",
    disabledReason = "add -Dtests.long to run it")
public @interface LongRun {}
