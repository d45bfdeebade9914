package io.lockstep.raft.peer;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Marks test classes that mostly wait for timeouts of real connections. They run in parallel with
 * other classes. Among themselves they run sequentially, from the start of the test run, so that
 * only one of them depends on timely scheduling.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Execution(ExecutionMode.SAME_THREAD)
@interface OverSockets {}
