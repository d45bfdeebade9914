package io.lockstep.junit;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.event.AfterTestClassEvent;
import org.springframework.test.context.event.AfterTestExecutionEvent;
import org.springframework.test.context.event.BeforeTestClassEvent;
import org.springframework.test.context.event.BeforeTestMethodEvent;

/** Implements {@link AutoConfigureLockstep}. Nothing else loads it, so Spring is optional. */
final class SpringNode implements ContextCustomizerFactory {
  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> type, List<ContextConfigurationAttributes> attributes) {
    return new Customizer();
  }

  /** The running classes that share a context. The end of one leaves the others their node. */
  private static final class Users {
    private final Map<Class<?>, AmbientNode> nodes = new ConcurrentHashMap<>();
    private final String endpoint;

    Users(String endpoint) {
      this.endpoint = endpoint;
    }

    void add(Class<?> test) {
      nodes.computeIfAbsent(test, key -> new AmbientNode(TestRuns.of(test), () -> endpoint)).open();
    }

    void remove(Class<?> test) {
      AmbientNode node = nodes.remove(test);
      if (node != null) {
        node.close();
      }
    }

    void clear() {
      nodes.keySet().forEach(this::remove);
    }
  }

  /** All instances are equal, so that Spring can reuse a context. */
  private record Customizer() implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
      // Spring destroys beans in the reverse order, so the application stops before its node.
      LockstepNode node = LockstepNode.start();
      beans.registerSingleton("lockstepNode", node);
      beans.registerDisposableBean("lockstepNode", node::close);
      LockstepFaults faults =
          new LockstepFaults(
              node, () -> context.getEnvironment().getProperty("lockstep.lock-prefix", ""));
      Users users = new Users(faults.endpoint());
      users.add(configuration.getTestClass());
      beans.registerDisposableBean("lockstepAmbientNode", users::clear);
      beans.registerSingleton("lockstepFaults", faults);
      beans.registerDisposableBean("lockstepFaults", faults::close);
      context.addApplicationListener(event -> {
        if (event instanceof AfterTestExecutionEvent) {
          faults.reset();
        } else if (event instanceof AfterTestClassEvent after) {
          users.remove(after.getTestContext().getTestClass());
        } else if (event instanceof BeforeTestClassEvent before) {
          users.add(before.getTestContext().getTestClass());
        } else if (event instanceof BeforeTestMethodEvent before) {
          users.add(before.getTestContext().getTestClass());
          if (TestContextAnnotationUtils.hasAnnotation(
              before.getTestContext().getTestClass(), EmptyLockstep.class)) {
            node.clear();
          }
        }
      });
      // Spring closes its contexts in a shutdown hook, and the node's own would run beside it.
      node.removeShutdownHook();
      Map<String, Object> properties =
          Map.of(
              "lockstep.endpoints",
              faults.endpoint(),
              "lockstep.certs",
              "",
              "lockstep.auth-token",
              "",
              "lockstep.auth-token-file",
              "",
              "lockstep-test.etcd",
              faults.etcdEndpoint(),
              "lockstep-test.zookeeper",
              faults.zooKeeperConnectString());
      context
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("lockstepNode", properties));
    }
  }
}
