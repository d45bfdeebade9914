package io.lockstep.cli.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.keys.BackupKeys;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;

/** Returns a subtree to its state in a backup. Only the server's program can read a backup. */
final class BackupNodes {
  private static final int BATCH_NODES_MAX = 1_000;
  private static final int BATCH_BYTES_MAX = 256 << 10;
  private static final List<String> TOTALS = List.of("created", "updated", "skipped");

  private final TreeApi tree;
  private final String top;
  private final Json header;

  /** The nodes in JSON, parents first. After the preview, only those that it would change. */
  private final Map<String, String> nodes = new LinkedHashMap<>();

  BackupNodes(TreeApi tree, Path file, String path) throws IOException {
    this.tree = tree;
    top = path.startsWith("/") ? path : "/" + path;
    // The locale could change other characters on their way to the process.
    Process extract =
        BackupKeys.extract(file, List.of("--tree=" + (top.matches("[ -~]+") ? top : "/")));
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(extract.getInputStream(), UTF_8))) {
      String first = in.readLine();
      if (first == null || !first.startsWith("{\"revision\":") || !readNodes(in)) {
        throw CommandException.refused(
            "cannot read the backup " + file + ", so nothing was reverted");
      }
      header = Json.parse(first + "]}");
    } finally {
      extract.destroy();
    }
    if (nodes.isEmpty()) {
      throw CommandException.refused(
          "the backup has no persistent znode in " + top + ": check the path");
    }
  }

  /**
   * Returns whether the list is complete. A container or a node with a TTL stays only as a parent.
   */
  private boolean readNodes(BufferedReader in) throws IOException {
    Set<String> unused = new HashSet<>();
    String line = in.readLine();
    for (; line != null && line.startsWith("{"); line = in.readLine()) {
      Json node = Json.parse(line.substring(0, line.lastIndexOf('}') + 1));
      String path = node.text("path");
      if (!top.equals("/") && !(path + "/").startsWith(top + "/")) {
        continue;
      }
      if (node.has("data")) {
        // Escaped text could exceed the limit of a body.
        node.put("data_base64", node.text("data").getBytes(UTF_8)).fields().remove("data");
      }
      nodes.put(path, node.toString());
      if (node.flag("container") || node.number("ttl_ms") > 0) {
        unused.add(path);
      } else {
        for (int slash = path.lastIndexOf('/');
            slash > 0;
            slash = path.lastIndexOf('/', slash - 1)) {
          unused.remove(path.substring(0, slash));
        }
      }
    }
    nodes.keySet().removeAll(unused);
    return "]}".equals(line);
  }

  /** Returns the differences in the form of a revert's preview. */
  Json preview(int limit) {
    Json preview =
        Json.object()
            .put("to_revision", header.number("revision"))
            .put("to_time", header.has("time") ? header.text("time") : null);
    List<Json> shown = new ArrayList<>();
    Set<String> changing = new HashSet<>();
    send(
        "",
        ApiRequest.Retry.READ,
        preview,
        response -> {
          preview.put("revision", preview.number("revision", response.number("revision")));
          for (Json change : response.list("changes")) {
            if (!change.has("reason")) {
              changing.add(change.text("path"));
            }
            if (shown.size() < limit) {
              shown.add(
                  change.put(
                      "target",
                      Json.parse(Objects.requireNonNull(nodes.get(change.text("path"))))));
              change.get("target").fields().remove("acl");
            }
          }
        });
    nodes.keySet().retainAll(changing);
    return preview.put("changes", shown);
  }

  /** Applies the preview, and returns the totals with the last revision. */
  Json apply(Json preview) {
    Json totals = Json.object();
    send(
        ",\"preview_revision\":" + preview.number("revision"),
        ApiRequest.Retry.KEYED,
        totals,
        response -> totals.put("revision", response.number("revision")));
    return totals;
  }

  private void send(String fields, ApiRequest.Retry retry, Json totals, Consumer<Json> listener) {
    Deque<String> left = new ArrayDeque<>(nodes.values());
    while (!left.isEmpty()) {
      StringJoiner body =
          new StringJoiner(",", "{\"nodes\":[", "]" + fields + "}").add(left.remove());
      for (int count = 1;
          count < BATCH_NODES_MAX
              && !left.isEmpty()
              && body.length() + left.element().length() < BATCH_BYTES_MAX;
          count++) {
        body.add(left.remove());
      }
      Json response =
          tree.edit(
              tree.request(ApiRequest::post, "restore", top)
                  .body(body.toString().getBytes(UTF_8))
                  .retry(retry));
      TOTALS.forEach(name -> totals.put(name, totals.number(name, 0) + response.number(name)));
      listener.accept(response);
    }
  }
}
