package io.lockstep.junit;

import io.lockstep.client.Lockstep;
import java.lang.reflect.Executable;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Provides parameters of the types {@link Lockstep}, {@link LockstepFaults} and {@link
 * LockstepNode} to JUnit 5 tests.
 *
 * <pre>{@code
 * @ExtendWith(LockstepExtension.class)
 * class BackupTest {
 *   @Test
 *   void runsOnce(Lockstep lockstep) { ... }
 * }
 * }</pre>
 *
 * <p>All tests of a run share one node, which starts before the first of them. So give the keys and
 * locks of each test their own names, and do not close that node. With {@link EmptyLockstep}, each
 * test begins with an empty node. During the tests, {@link Lockstep#connect} reaches that node,
 * unless the test has stubbed LOCKSTEP_ENDPOINTS. If that variable was set before, each class
 * fails.
 *
 * <p>Each {@code Lockstep} parameter is a new client. The extension closes it after the test, or
 * after the class if a {@code BeforeAll} method or a constructor received it.
 *
 * <p>If a test has a {@code LockstepFaults} parameter, it can cut off the clients of that test and
 * of its {@code BeforeEach} methods. A constructor or {@code BeforeAll} method must have that
 * parameter beside its client.
 */
public final class LockstepExtension
    implements ParameterResolver,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterTestExecutionCallback {
  private static final Namespace NAMESPACE = Namespace.create(LockstepExtension.class);

  /** JUnit calls this constructor. */
  public LockstepExtension() {}

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == Lockstep.class || type == LockstepNode.class || type == LockstepFaults.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    LockstepNode node = node(context);
    context.getStore(NAMESPACE).put(node, new Resource(node::checkLog));
    if (parameter.getParameter().getType() == LockstepNode.class) {
      return node;
    }
    if (parameter.getParameter().getType() == LockstepFaults.class) {
      return faults(node, context);
    }
    boolean withFaults =
        takesFaults(parameter.getDeclaringExecutable())
            || context.getTestMethod().filter(LockstepExtension::takesFaults).isPresent()
            || context.getStore(NAMESPACE).get(LockstepFaults.class) != null;
    Lockstep client = withFaults ? faults(node, context).connect() : node.connect();
    context.getStore(NAMESPACE).put(client, new Resource(client));
    return client;
  }

  private static LockstepNode node(ExtensionContext context) {
    return start(context).get();
  }

  private static Start start(ExtensionContext context) {
    LockstepNode.refuseOtherCluster();
    return (Start)
        context
            .getRoot()
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(
                LockstepNode.class, key -> new Resource(new Start()), Resource.class)
            .value;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Start start = start(context);
    context
        .getStore(NAMESPACE)
        .getOrComputeIfAbsent(
            AmbientNode.class,
            key ->
                new Resource(
                    new AmbientNode(context.getUniqueId(), () -> start.get().endpoint()).open()));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    beforeAll(context); // Only a method may have this extension.
    if (context.getRequiredTestInstances().getAllInstances().stream()
        .anyMatch(test -> AnnotationSupport.isAnnotated(test.getClass(), EmptyLockstep.class))) {
      node(context).clear();
    }
  }

  /** Ends the test's faults, so that its clients can clean up. */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    Resource faults = context.getStore(NAMESPACE).get(LockstepFaults.class, Resource.class);
    if (faults != null) {
      ((LockstepFaults) faults.value).reset();
    }
  }

  private static boolean takesFaults(Executable method) {
    return List.of(method.getParameterTypes()).contains(LockstepFaults.class);
  }

  private static LockstepFaults faults(LockstepNode node, ExtensionContext context) {
    return (LockstepFaults)
        context
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(
                LockstepFaults.class, key -> new Resource(node.faults()), Resource.class)
            .value;
  }

  /** Keeps a failure until a test needs the node, because an assumption may skip that test. */
  private static final class Start implements AutoCloseable {
    private @Nullable LockstepNode node;
    private @Nullable RuntimeException failure;

    Start() {
      try {
        node = LockstepNode.start();
      } catch (RuntimeException e) {
        failure = e;
      }
    }

    LockstepNode get() {
      if (node == null) {
        throw Objects.requireNonNull(failure);
      }
      return node;
    }

    @Override
    public void close() {
      if (node != null) {
        node.close();
      }
    }
  }

  /** JUnit closes it with its context: before 5.13 only through the deprecated interface. */
  @SuppressWarnings("deprecation") // See the Javadoc.
  private static final class Resource
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    private final AutoCloseable value;

    Resource(AutoCloseable value) {
      this.value = value;
    }

    @Override
    public void close() {
      try {
        value.close();
      } catch (Exception e) {
        throw new IllegalStateException("cannot close " + value, e);
      }
    }
  }
}
