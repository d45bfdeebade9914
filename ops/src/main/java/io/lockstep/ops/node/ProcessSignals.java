package io.lockstep.ops.node;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** Replaces the JVM's reaction to a signal. */
public final class ProcessSignals {
  private ProcessSignals() {}

  /** Runs the action at each signal of this name, such as {@code HUP}, unless it is ignored. */
  public static void handle(String name, Runnable action) throws ReflectiveOperationException {
    // The JDK has no supported API for signals, and the compiler rejects a direct use of this one.
    Class<?> signal = Class.forName("sun.misc.Signal");
    Class<?> handler = Class.forName("sun.misc.SignalHandler");
    MethodHandle run =
        MethodHandles.publicLookup()
            .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
            .bindTo(action);
    signal
        .getMethod("handle", signal, handler)
        .invoke(
            null,
            signal.getConstructor(String.class).newInstance(name),
            MethodHandleProxies.asInterfaceInstance(
                handler, MethodHandles.dropArguments(run, 0, signal)));
  }
}
