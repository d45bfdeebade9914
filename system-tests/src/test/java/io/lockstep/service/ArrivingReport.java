package io.lockstep.service;

import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The report of a member that does not run. Without changes, it describes a healthy member. */
public final class ArrivingReport {
  public String version = "";
  public String zone = "";
  public boolean diskShort;
  public @Nullable Instant certificateExpires;
  public MemberReport.@Nullable Certificate certificate;
  public Bottlenecks bottlenecks = Bottlenecks.NONE;
  public @Nullable ClientLoad clients;
  public SnapshotStrain strain = SnapshotStrain.NONE;
  public @Nullable FileShortage files;
  public boolean facesNetwork;
  public AuditHealth audit = AuditHealth.WRITING;

  public void deliver(NodeId from, Coordinator to) {
    to.reports()
        .arrived(
            from,
            new MemberReport(
                Level.NEWEST,
                /* firstIndex= */ 1,
                /* lastIndex= */ 1,
                /* appliedIndex= */ 1,
                version,
                /* diskFreeBytes= */ -1,
                diskShort,
                /* stalenessMillis= */ 0,
                certificateExpires == null ? -1 : certificateExpires.getEpochSecond(),
                /* authorities= */ List.of(),
                certificate,
                zone,
                /* commit= */ "",
                /* predecessorMembers= */ List.of(),
                bottlenecks,
                ClientPorts.NONE,
                clients,
                strain,
                files,
                LevelSupport.FRESH,
                facesNetwork,
                audit));
  }
}
