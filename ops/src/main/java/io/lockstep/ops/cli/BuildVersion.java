package io.lockstep.ops.cli;

import io.lockstep.ops.node.Build;
import picocli.CommandLine.IVersionProvider;

/** The output of {@code lockstep version}. */
public final class BuildVersion implements IVersionProvider {
  @Override
  public String[] getVersion() {
    String version = Build.version().isEmpty() ? "(not packaged)" : Build.version();
    String commit = Build.commit().isEmpty() ? "" : " (commit " + Build.commit() + ")";
    return new String[] {"Lockstep " + version + commit};
  }
}
