package io.lockstep.service;

import io.lockstep.raft.tls.TlsIdentity;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Data about a node's program and machine. The node reports the data to the other members. The
 * suppliers are called on any thread, and must not block.
 *
 * @param version the version of the program; empty if the program was not packaged as a jar
 * @param commit the commit from which the program was built; empty if unknown
 * @param diskFreeBytes the free space on the disk of the data directory; negative if unknown
 * @param tls the certificate in use; null without TLS
 * @param zone the zone of the machine; empty if it has none
 * @param files null if the limit on open files suffices
 */
public record HostInfo(
    String version,
    String commit,
    LongSupplier diskFreeBytes,
    Supplier<@Nullable TlsIdentity> tls,
    String zone,
    ClientPorts ports,
    @Nullable FileShortage files,
    Supplier<LevelSupport> levelSupport) {
  /** An instance with no version, unknown disk space, no TLS and no zone. */
  public static final HostInfo NONE =
      new HostInfo(
          /* version= */ "",
          /* commit= */ "",
          /* diskFreeBytes= */ () -> -1,
          /* tls= */ () -> null,
          /* zone= */ "",
          ClientPorts.NONE,
          /* files= */ null,
          () -> LevelSupport.FRESH);
}
