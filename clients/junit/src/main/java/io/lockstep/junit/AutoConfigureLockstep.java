package io.lockstep.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.test.context.ContextCustomizerFactories;

/**
 * Gives the application context of a {@code @SpringBootTest} a node of its own.
 *
 * <p>It sets {@code lockstep.endpoints}, and adds the beans {@link LockstepNode} and {@link
 * LockstepFaults}. The faults apply to the application's client, and end after each test. The
 * properties {@code lockstep-test.etcd} and {@code lockstep-test.zookeeper} have the addresses for
 * other clients. Classes that share a context share its node.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ContextCustomizerFactories(SpringNode.class)
public @interface AutoConfigureLockstep {}
