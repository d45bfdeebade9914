package io.lockstep.system.docs;

import io.lockstep.ops.stall.Stalls;
import io.lockstep.system.harness.TestJvmOptions;
import io.lockstep.system.harness.hosts.Commands;
import io.lockstep.system.harness.hosts.NetworkHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A host with its own host name and files: its writes to {@code /etc}, {@code /opt}, {@code /var}
 * and {@code /root} are invisible outside. A directory of stubs comes first on its {@code PATH};
 * they replace programs that cannot run here.
 */
final class Machine {
  private static final String START =
      """
      set -e
      hostname "$1"
      ip link set eth0 up
      mkdir -p "$2/mounted"
      for file in hosts resolv.conf; do
        touch "$2/mounted/$file"
        mount --bind /etc/$file "$2/mounted/$file"
      done
      for folder in etc opt var root; do
        mkdir -p "$2/$folder" "$2/overlay/$folder"
        layers="lowerdir=/$folder,upperdir=$2/$folder,workdir=$2/overlay/$folder"
        mount -t overlay overlay -o "$layers" /$folder
      done
      for file in hosts resolv.conf; do
        mount --bind "$2/mounted/$file" /etc/$file
      done
      echo started
      exec sleep infinity
      """;

  final NetworkHost host;
  private final Path programs;
  private final Process first;

  /**
   * Starts the machine.
   *
   * @param files an empty directory, not on an overlay file system
   * @param programs the directory of stubs
   */
  Machine(NetworkHost host, Path files, Path programs) throws IOException {
    this.host = host;
    this.programs = programs;
    this.first =
        new ProcessBuilder(
                host.command(
                    List.of(
                        "unshare",
                        "--mount",
                        "--uts",
                        "bash",
                        "-c",
                        START,
                        "bash",
                        host.name(),
                        files.toString())))
            .redirectErrorStream(true)
            .start();
    String said = first.inputReader(StandardCharsets.UTF_8).readLine();
    if (!"started".equals(said)) {
      throw new IllegalStateException(host + " does not start: " + said);
    }
  }

  /** The process whose {@code /proc/PID/root} shows this machine's files. */
  long pid() {
    return first.pid();
  }

  /** Runs a shell script in {@code /root} that must succeed; returns all its output. */
  String run(String script) {
    return Commands.run(
        "nsenter",
        "--target",
        "" + pid(),
        "--mount",
        "--net",
        "--uts",
        "env",
        "LOCKSTEP_JAVA_OPTS=" + TestJvmOptions.TEXT,
        Stalls.VARIABLE + "=" + Stalls.THRESHOLD,
        "bash",
        "-c",
        "set -e; cd /root; PATH=$0:$PATH\n" + script,
        programs.toString());
  }

  /** Writes a stub into {@code programs}. All machines that use this directory can run it. */
  static void program(Path programs, String name, String script) {
    try {
      Path file = programs.resolve(name);
      Files.writeString(file, "#!/usr/bin/env bash\nset -euo pipefail\n" + script);
      if (!file.toFile().setExecutable(true)) {
        throw new IOException("cannot make " + file + " executable");
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
