package io.lockstep.ops.node;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/** Finds functions of the C library. */
final class CLibrary {
  private CLibrary() {}

  /** Returns the function; empty if it is missing, or if this is not Linux. */
  static Optional<MethodHandle> find(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    boolean isLinux = "Linux".equals(System.getProperty("os.name"));
    return isLinux ? findPosix(name, signature, options) : Optional.empty();
  }

  /** Returns a function that is the same on every POSIX system; empty if it is missing. */
  @SuppressWarnings("restricted") // callers pass the signatures of the manual pages
  static Optional<MethodHandle> findPosix(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker
        .defaultLookup()
        .find(name)
        .map(function -> linker.downcallHandle(function, signature, options));
  }
}
