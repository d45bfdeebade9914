package io.lockstep.junit;

import java.util.List;
import java.util.Map;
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
      AmbientNode ambient = new AmbientNode(faults.endpoint()).open();
      beans.registerDisposableBean("lockstepAmbientNode", ambient::close);
      beans.registerSingleton("lockstepFaults", faults);
      beans.registerDisposableBean("lockstepFaults", faults::close);
      context.addApplicationListener(
          event -> {
            if (event instanceof AfterTestExecutionEvent) {
              faults.reset();
            } else if (event instanceof AfterTestClassEvent) {
              ambient.close();
            } else if (event instanceof BeforeTestClassEvent) {
              ambient.open();
            } else if (event instanceof BeforeTestMethodEvent before) {
              ambient.open();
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
