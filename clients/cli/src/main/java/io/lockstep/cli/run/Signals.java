package io.lockstep.cli.run;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Catches signals until it is closed. It calls {@code sun.misc.Signal} by reflection, because the
 * compiler has a warning about that class that cannot be suppressed.
 */
public final class Signals implements AutoCloseable {
  private final Map<Object, Object> previousHandlers = new LinkedHashMap<>();
  private final Method handle;

  private Signals(Runnable action, String... names) {
    try {
      Class<?> signalType = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      handle = signalType.getMethod("handle", signalType, handlerType);
      for (String name : names) {
        Object signal = signalType.getConstructor(String.class).newInstance(name);
        InvocationHandler call =
            (proxy, method, arguments) -> {
              action.run();
              return null;
            };
        Object handler =
            Proxy.newProxyInstance(
                Signals.class.getClassLoader(), new Class<?>[] {handlerType}, call);
        previousHandlers.put(signal, handle.invoke(null, signal, handler));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "cannot catch signals: use a Java runtime with the module jdk.unsupported, without -Xrs",
          e);
    }
  }

  /** Runs {@code action} on another thread for each of these signals. */
  public static Signals catching(Runnable action, String... names) {
    return new Signals(action, names);
  }

  @Override
  public void close() {
    try {
      for (Map.Entry<Object, Object> previous : previousHandlers.entrySet()) {
        handle.invoke(null, previous.getKey(), previous.getValue());
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot restore the handlers of signals", e);
    }
  }
}
