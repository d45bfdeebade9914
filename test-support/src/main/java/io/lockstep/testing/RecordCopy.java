package io.lockstep.testing;

import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Copies a record with some other values, so that a test names only the values that it needs:
 *
 * <pre>{@code
 * RecordCopy.of(RaftOptions.LAN).with(RaftOptions::appendBytesMax, 150).build()
 * }</pre>
 */
public final class RecordCopy<R extends Record> {
  /** A reference to the accessor of a component. Its serialized form has the accessor's name. */
  @FunctionalInterface
  public interface Accessor<R> extends Serializable {
    @Nullable Object get(R record);
  }

  private final R original;
  private final RecordComponent[] components;
  private final Map<String, @Nullable Object> changes = new HashMap<>();

  private RecordCopy(R original) {
    this.original = original;
    this.components = original.getClass().getRecordComponents();
  }

  public static <R extends Record> RecordCopy<R> of(R original) {
    return new RecordCopy<>(original);
  }

  /** Replaces the value of a component. An {@code int} also fits a {@code long} component. */
  public RecordCopy<R> with(Accessor<R> accessor, @Nullable Object value) {
    String name = nameOf(accessor);
    if (Arrays.stream(components).noneMatch(component -> component.getName().equals(name))) {
      throw new IllegalArgumentException(
          name + " is no component of the record: pass a method reference to an accessor");
    }
    changes.put(name, value);
    return this;
  }

  /** Calls the canonical constructor, so that the record checks all new values together. */
  @SuppressWarnings("unchecked") // The constructor is that of the original's class.
  public R build() {
    Class<?>[] types = new Class<?>[components.length];
    @Nullable Object[] values = new Object[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        Method accessor = components[i].getAccessor();
        accessor.setAccessible(true);
        types[i] = accessor.getReturnType();
        values[i] = changes.getOrDefault(accessor.getName(), accessor.invoke(original));
      }
      Constructor<?> constructor = original.getClass().getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return (R) constructor.newInstance(values);
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException("the record refuses the values " + changes, e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot copy " + original.getClass(), e);
    }
  }

  private static String nameOf(Accessor<?> accessor) {
    try {
      Method serialize = accessor.getClass().getDeclaredMethod("writeReplace");
      serialize.setAccessible(true);
      return ((SerializedLambda) serialize.invoke(accessor)).getImplMethodName();
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("pass a method reference to an accessor", e);
    }
  }
}
