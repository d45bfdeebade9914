package io.lockstep.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.settings.Secrets;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The files of a bug report: a folder for each node, and a list of the missing parts. */
final class DebugArchive {
  private final Map<String, String> files = new TreeMap<>();
  private final Set<String> nodes = new TreeSet<>();
  private final List<String> problems = new ArrayList<>();

  /** The status from the first node. It defines the cluster and its members. */
  private Json cluster = Json.object();

  /**
   * Adds the reports of a node, unless the archive has them. A part that fails is listed as a
   * problem.
   *
   * @param node returns the body for a target
   * @throws LockstepException if the node gives no status, or the first one refuses the client
   */
  void add(Function<String, byte[]> node) {
    Json status = Json.parse(node.apply("/v1/cluster"));
    String id = status.text("node");
    if (!nodes.isEmpty() && !status.text("cluster_id", "").equals(cluster.text("cluster_id", ""))) {
      problems.add("an endpoint leads to " + id + " of another cluster");
      return;
    }
    if (nodes.contains(id)) {
      return;
    }
    String folder = id.replaceAll("[^\\w-]", "_") + "/";
    part(id, "diagnostics", () -> addDiagnostics(folder, node.apply("/v1/diagnostics")));
    part(id, "metrics", () -> put(folder + "metrics.txt", node.apply("/metrics")));
    String limits = "/v1/cluster/limits?consistency=stale";
    part(id, "limits", () -> put(folder + "limits.json", node.apply(limits)));
    files.put(folder + "status.json", status.toPrettyString());
    cluster = nodes.isEmpty() ? status : cluster;
    nodes.add(id);
  }

  private void addDiagnostics(String folder, byte[] body) {
    Json.parse(body)
        .fields()
        .forEach((name, text) ->
            files.put(folder + name.replaceAll("\\W", "_") + ".txt", text.asText()));
  }

  private void put(String name, byte[] body) {
    files.put(name, new String(body, UTF_8));
  }

  private void part(String node, String name, Runnable request) {
    try {
      request.run();
    } catch (LockstepException e) {
      if (nodes.isEmpty() && (e.status() == 401 || e.status() == 403)) {
        throw e;
      }
      String cause =
          e.status() == 404 && !e.code().equals("bad-response")
              ? "its version has none"
              : e.getMessage();
      problems.add(node + " gave no " + name + ": " + cause);
    }
  }

  void addProblem(String problem) {
    problems.add(problem);
  }

  /** The ids of the nodes whose reports the archive has. */
  List<String> nodes() {
    return List.copyOf(nodes);
  }

  List<Json> missingMembers() {
    return cluster.list("members").stream().filter(m -> !nodes.contains(m.text("id"))).toList();
  }

  List<String> problems() {
    List<String> all = new ArrayList<>(problems);
    for (Json member : missingMembers()) {
      all.add(
          member.text("id") + " is missing: if it runs, run 'lockstep debug --socket' on its host");
    }
    return all.stream().map(Secrets::hide).toList();
  }

  /** Leaves the stream open. */
  void writeTo(OutputStream out) throws IOException {
    if (!problems().isEmpty()) {
      files.put("problems.txt", String.join("\n", problems()) + "\n");
    }
    ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(out));
    for (Map.Entry<String, String> file : files.entrySet()) {
      zip.putNextEntry(new ZipEntry(file.getKey()));
      zip.write(Secrets.hide(file.getValue()).getBytes(UTF_8));
    }
    zip.finish();
    zip.flush();
  }
}
