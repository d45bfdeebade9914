package io.lockstep.testing;

import java.util.Optional;
import java.util.Properties;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Keeps only the tests of the group that the property {@code tests.group} names. A test that is
 * selected by its name, in an IDE or with {@code -Dtest}, runs in any case.
 */
public final class GroupFilter implements PostDiscoveryFilter {
  static final String PROPERTY = "tests.group";

  private final Optional<Group> selected;

  /** JUnit calls this constructor. */
  public GroupFilter() {
    this(System.getProperties());
  }

  GroupFilter(Properties properties) {
    boolean byName = properties.containsKey("test") || properties.containsKey("it.test");
    selected =
        byName
            ? Optional.empty()
            : Optional.ofNullable(properties.getProperty(PROPERTY)).map(Group::named);
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    // A test without a group runs in every group. LevelsTest names it.
    return FilterResult.includedIf(
        selected.isEmpty() || groupOf(test).map(selected.get()::equals).orElse(true));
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
