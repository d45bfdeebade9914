package io.lockstep.testing;

import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Keeps only the tests of the groups that the property {@code tests.group} lists. A test that is
 * selected by its name, in an IDE or with {@code -Dtest}, runs in any case.
 */
public final class GroupFilter implements PostDiscoveryFilter {
  static final String PROPERTY = "tests.group";

  private final List<Group> selected;

  /** JUnit calls this constructor. */
  public GroupFilter() {
    this(System.getProperties());
  }

  GroupFilter(Properties properties) {
    boolean byName = properties.containsKey("test") || properties.containsKey("it.test");
    String names = byName ? null : properties.getProperty(PROPERTY);
    selected =
        names == null
            ? List.of(Group.values())
            : Stream.of(names.split(",", -1)).map(Group::named).toList();
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    // A test without a group runs in every group. LevelsTest names it.
    return FilterResult.includedIf(groupOf(test).map(selected::contains).orElse(true));
  }

  private static Optional<Group> groupOf(TestDescriptor test) {
    TestSource source = test.getSource().orElse(null);
    if (source instanceof MethodSource method) {
      return Group.of(method.getJavaClass(), method.getJavaMethod());
    }
    if (source instanceof ClassSource type) {
      return Group.of(type.getJavaClass(), null);
    }
    return test.getParent().flatMap(GroupFilter::groupOf); // A rule of ArchUnit is a field.
  }
}
