package io.lockstep.system.harness;

import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Provides tests with a running {@link FaultyCluster} of the size in their annotation. Test classes
 * of one size share a cluster, because starting nodes is slow. Before each test, all links are
 * repaired and all nodes ready.
 */
public final class SharedCluster implements ParameterResolver, AfterEachCallback, AfterAllCallback {
  private static final Namespace NAMESPACE = Namespace.create(SharedCluster.class);
  private static final long SEED = 1;

  /** The number of nodes. */
  @Target(ElementType.TYPE)
  @Retention(RetentionPolicy.RUNTIME)
  @Execution(ExecutionMode.SAME_THREAD)
  public @interface Nodes {
    int value();
  }

  /** Runs test classes of one size one after the other, so that only one cluster runs at a time. */
  public static final class Order implements ClassOrderer {
    private static final Set<Class<?>> LAST = ConcurrentHashMap.newKeySet();

    @Override
    public void orderClasses(ClassOrdererContext context) {
      SortedMap<Integer, Class<?>> last = new TreeMap<>();
      context
          .getClassDescriptors()
          .sort(
              Comparator.comparingInt((ClassDescriptor of) -> size(of.getTestClass()))
                  .reversed()
                  .thenComparing(of -> of.getTestClass().getName()));
      for (ClassDescriptor test : context.getClassDescriptors()) {
        if (test.isAnnotated(Isolated.class)) {
          LAST.add(test.getTestClass()); // It runs after all others, and starts its own cluster.
        } else {
          last.put(size(test.getTestClass()), test.getTestClass());
        }
      }
      LAST.addAll(last.values());
    }
  }

  /** Closes the last cluster at the end of the test run. */
  private static final class Kept implements AutoCloseable {
    private final SortedMap<Integer, FaultyCluster> clusters = new TreeMap<>();

    FaultyCluster ofSize(int size) throws IOException {
      FaultyCluster cluster = clusters.get(size);
      if (cluster == null) {
        Path directory = Files.createTempDirectory("lockstep-stories");
        cluster = FaultyCluster.started(size, directory, SEED);
        clusters.put(size, cluster);
      }
      return cluster;
    }

    void end(int size) throws IOException {
      FaultyCluster ending = clusters.remove(size);
      if (ending != null) {
        ending.close();
        Folders.delete(ending.local.directory);
      }
    }

    @Override
    public void close() throws IOException {
      for (Integer size : List.copyOf(clusters.keySet())) {
        end(size);
      }
    }
  }

  private static Kept kept(ExtensionContext context) {
    return context.getRoot().getStore(NAMESPACE).getOrComputeIfAbsent(Kept.class);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == FaultyCluster.class;
  }

  @Override
  public FaultyCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    try {
      FaultyCluster cluster = kept(context).ofSize(size(context));
      cluster.awaitReady();
      return cluster;
    } catch (IOException e) {
      throw new AssertionError("no cluster", e);
    }
  }

  /** Discards the cluster after a failed test, which may have left anything behind. */
  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    Kept kept = kept(context);
    FaultyCluster used = kept.clusters.get(size(context));
    if (context.getExecutionException().isPresent()) {
      kept.end(size(context));
    } else if (used != null) {
      used.healLinks();
      used.local.nodes.forEach(TestNodeProcess::checkLog);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (Order.LAST.contains(context.getRequiredTestClass())) {
      kept(context).end(size(context));
    }
  }

  private static int size(ExtensionContext context) {
    return size(context.getRequiredTestClass());
  }

  /** The cluster size of a test class; 0 if it shares no cluster. */
  private static int size(Class<?> test) {
    Nodes nodes = test.getAnnotation(Nodes.class);
    return nodes == null ? 0 : nodes.value();
  }
}
