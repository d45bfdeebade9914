package io.lockstep.raft.os;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/** Finds functions of the C library. */
public final class CLibrary {
  private static final String ONLY_ON_LINUX = "epoll_create1";

  private CLibrary() {}

  /** Returns the function; empty if it is missing, or if this is not Linux. */
  public static Optional<MethodHandle> find(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    boolean isLinux = Linker.nativeLinker().defaultLookup().find(ONLY_ON_LINUX).isPresent();
    return isLinux ? findPosix(name, signature, options) : Optional.empty();
  }

  /** Returns a function that is the same on every POSIX system; empty if it is missing. */
  @SuppressWarnings("restricted") // callers pass the signatures of the manual pages
  public static Optional<MethodHandle> findPosix(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker
        .defaultLookup()
        .find(name)
        .map(function -> linker.downcallHandle(function, signature, options));
  }
}
