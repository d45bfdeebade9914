package io.lockstep.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Marks a slow test that runs only with {@code -Dtests.long}, as in CI. Use it for a case only if
 * plain {@code mvn verify} still has another case of the same kind.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(
    named = "tests.long",
    matches = "true",
    disabledReason = "add -Dtests.long to run it")
public @interface LongRun {}
