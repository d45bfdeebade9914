package io.lockstep.ops.node;

import io.lockstep.http.cluster.Diagnostics;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.settings.Secrets;
import java.util.Comparator;
import java.util.Map;

/** Collects the diagnostics of this process. */
final class ProcessDiagnostics {
  private ProcessDiagnostics() {}

  static Diagnostics of(NodeConfig config) {
    return new Diagnostics(
        () -> Secrets.hide(settings(config)),
        () -> Secrets.hide(LogQueue.ofProcess().recentLines()),
        ProcessDiagnostics::threads);
  }

  /**
   * Lists each setting by name, so that a new one cannot enter a bug report unnoticed. The
   * environment and the JVM's arguments may hold secrets, and stay out.
   */
  private static String settings(NodeConfig config) {
    Runtime runtime = Runtime.getRuntime();
    return String.join(
        "\n",
        "id=" + config.id(),
        "data=" + config.data(),
        "client=" + config.client(),
        "client-url=" + config.clientUrl(),
        "clients=" + config.clients(),
        "peer=" + config.peer(),
        "peer-address=" + config.peerAddress(),
        "cluster=" + config.cluster(),
        "join=" + config.join(),
        "tls=" + config.tls(),
        "zone=" + config.zone(),
        "audit=" + config.audit(),
        "jwt=" + config.issuer(),
        "journal=" + config.journal(),
        "segment-mib=" + config.segmentMebibytes(),
        "snapshot-entries=" + config.snapshotEntries(),
        "timing=" + config.timing(),
        "stall-threshold=" + config.stallThreshold(),
        "initial-auth-mode=" + config.initialAuthMode().text(),
        "hold-level=" + config.holdsLevel(),
        "java=" + Runtime.version() + " " + System.getProperty("java.vendor"),
        "system=" + System.getProperty("os.version") + " " + System.getProperty("os.arch"),
        "processors=" + runtime.availableProcessors(),
        "heap-mib=" + (runtime.maxMemory() >> 20) + "\n");
  }

  private static String threads() {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces().entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Comparator.comparing(Thread::getName)))
        .forEach(stack -> {
          Thread thread = stack.getKey();
          text.append('"').append(thread.getName()).append("\" ").append(thread.getState());
          for (StackTraceElement frame : stack.getValue()) {
            text.append("\n\tat ").append(frame);
          }
          text.append("\n\n");
        });
    return text.toString();
  }
}
