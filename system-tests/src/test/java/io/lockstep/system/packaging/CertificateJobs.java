package io.lockstep.system.packaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.system.etcd.ControlPlane;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Runs the script of the chart's job for certificates as a process, with the job's service account,
 * and reports its result to the API server. All other pods stay pending.
 */
final class CertificateJobs implements AutoCloseable {
  private final ControlPlane kubernetes;
  private final Path folder;
  private final Map<String, Program> programs = new LinkedHashMap<>();
  private String namespace = "default";
  private Predicate<String> pending = pod -> false;

  CertificateJobs(ControlPlane kubernetes, Path folder) {
    this.kubernetes = kubernetes;
    this.folder = folder;
  }

  /** Kills all processes, and runs the jobs of this namespace from now on. */
  void use(String namespace) {
    close();
    programs.clear();
    this.namespace = namespace;
    pending = pod -> false;
  }

  /** Starts no pod whose JSON matches. */
  void leavePending(Predicate<String> pending) {
    this.pending = pending;
  }

  /** Starts the scripts of new pods, and reports those that have ended. */
  void sync() throws IOException, InterruptedException {
    for (JsonNode pod : kubernetes.get(core() + "pods").get("items")) {
      if (!pod.at("/metadata/labels/app").asText().endsWith(".certificates")
          || !pod.at("/status/phase").asText().equals("Pending")
          || pod.get("metadata").has("deletionTimestamp")) {
        continue;
      }
      String name = pod.at("/metadata/name").asText();
      Program program = programs.get(name);
      if (program == null && !pending.test(pod.toString())) {
        programs.put(name, start(pod));
      } else if (program != null && !program.isAlive()) {
        String phase = program.awaitStatus() == 0 ? "Succeeded" : "Failed";
        String status = "{'status':{'phase':'" + phase + "'}}";
        kubernetes.send("PATCH", core() + "pods/" + name + "/status", status);
      }
    }
  }

  /** The output of each pod, also of deleted ones. */
  String logs() throws IOException {
    StringBuilder logs = new StringBuilder();
    for (Map.Entry<String, Program> pod : programs.entrySet()) {
      logs.append("\n--- " + pod.getKey() + "\n" + pod.getValue().output() + pod.getValue().log());
    }
    return logs.toString();
  }

  private String core() {
    return "/api/v1/namespaces/" + namespace + "/";
  }

  private Program start(JsonNode pod) throws IOException, InterruptedException {
    Path home = Files.createTempDirectory(folder, "pod");
    Path account = writeAccount(pod.at("/spec/serviceAccountName").asText());
    NewUser user = new NewUser(home).set("JAVA_HOME", Checkout.JDK);
    user.set("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    user.set("KUBERNETES_SERVICE_PORT", kubernetes.port());
    JsonNode container = pod.at("/spec/containers/0");
    for (JsonNode variable : container.get("env")) {
      user.set(variable.get("name").asText(), variable.path("value").asText());
    }
    List<String> command = new ArrayList<>();
    container.get("command").forEach(word -> command.add(word.asText()));
    command.add(
        container
            .at("/args/0")
            .asText()
            .replace("cd /tmp", "cd '" + home + "'")
            .replace("/var/run/secrets/kubernetes.io/serviceaccount", account.toString())
            .replace("/opt/lockstep/bin/lockstep", Launcher.PATH.toString()));
    return user.start(command);
  }

  private Path writeAccount(String name) throws IOException, InterruptedException {
    Path files = Files.createTempDirectory(folder, "account");
    String answer =
        kubernetes.send("POST", core() + "serviceaccounts/" + name + "/token", "{}").body();
    String token = new ObjectMapper().readTree(answer).at("/status/token").asText();
    Files.writeString(files.resolve("token"), token);
    Files.writeString(files.resolve("namespace"), namespace);
    Files.copy(kubernetes.certificate(), files.resolve("ca.crt"));
    return files;
  }

  @Override
  public void close() {
    programs.values().forEach(NewUser::killWithChildren);
  }
}
