package io.lockstep.cli.tree;

import io.lockstep.cli.common.Color;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.ValueDifference;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints the nodes and sessions of ZooKeeper's tree for people. */
record TreeOutput(Output output, Times times) {
  /** The letters of ZooKeeper's shell, in its order. */
  private static final List<String> RIGHTS = List.of("create", "delete", "read", "write", "admin");

  /** The data in an object. A node without data has the empty value. */
  static Bytes data(Json object) {
    return object.has("data_base64")
        ? Bytes.of(Fields.decodeBase64(object.text("data_base64")))
        : Bytes.of(object.text("data", ""));
  }

  /** The ACL in an object, as ZooKeeper's shell reads it: {@code world:anyone:cdrwa}. */
  static String acl(Json object) {
    return object.list("acl").stream().map(TreeOutput::entry).collect(Collectors.joining(","));
  }

  /** The inverse of {@link #acl}. A comma separates entries only after the letters of rights. */
  static List<Json> parseAcl(String text) {
    Matcher entry =
        Pattern.compile("\\G\\s*(\\w+):(.*?):([cdrwa]*)\\s*(,|$)", Pattern.CASE_INSENSITIVE)
            .matcher(text);
    List<Json> entries = new ArrayList<>();
    int end = 0;
    for (; entry.find(); end = entry.end()) {
      String letters = entry.group(3).toLowerCase(Locale.ROOT);
      entries.add(
          Json.object()
              .put("scheme", entry.group(1).toLowerCase(Locale.ROOT))
              .put("id", entry.group(2))
              .put(
                  "rights",
                  RIGHTS.stream().filter(right -> letters.indexOf(right.charAt(0)) >= 0).toList()));
    }
    if (entries.isEmpty() || end < text.length()) {
      throw CommandException.usage(
          "--acl is not a list of SCHEME:ID:RIGHTS: give one such as"
              + " world:anyone:r,sasl:kafka:cdrwa");
    }
    return entries;
  }

  private static String entry(Json entry) {
    List<String> granted = entry.list("rights").stream().map(Json::asText).toList();
    return RIGHTS.stream()
        .filter(granted::contains)
        .map(right -> right.substring(0, 1))
        .collect(Collectors.joining("", entry.text("scheme") + ":" + entry.text("id") + ":", ""));
  }

  void node(Json node) {
    Json stat = node.get("stat");
    output.line(Color.BOLD, node.text("path"));
    fact("kind", node.text("kind"));
    fact("ttl", Fields.duration(node, "ttl_ms"));
    fact("acl", acl(node));
    for (String field : List.of("ctime", "mtime")) {
      fact(field, Fields.time(stat, field, times));
    }
    for (String field : List.of("czxid", "mzxid", "pzxid")) {
      fact(field, stat.number(field) + " (0x" + Long.toHexString(stat.number(field)) + ")");
    }
    for (String field : List.of("version", "cversion", "aversion")) {
      fact(field, Fields.text(stat, field));
    }
    fact("children", Fields.text(stat, "num_children"));
    fact("subtree", size(node));
    if (node.has("session")) {
      sessionFacts(node.get("session"));
    }
    Bytes data = data(node);
    fact("data", node.has("data") || data.size() > 0 ? Text.size(data.size()) : "none");
    if (data.size() > 0) {
      ValueDifference.lines(data).forEach(line -> output.line("    " + line));
    }
    if (!node.list("children").isEmpty()) {
      output.line("");
      output.print(children(node));
    }
  }

  static String size(Json subtree) {
    return Text.count(subtree.number("nodes"), "znode") + ", " + Text.size(subtree.number("bytes"));
  }

  static Table children(Json node) {
    Table table = new Table("NAME", "KIND", "DATA", "CHILDREN", "NODES", "SIZE", "SESSION");
    for (Json child : node.list("children")) {
      boolean readable = child.flag("readable");
      table.row(
          child.text("name"),
          readable ? child.text("kind") : "no access",
          readable ? Text.size(child.number("data_length")) : null,
          Fields.text(child, "num_children"),
          Fields.text(child, "nodes"),
          readable ? Text.size(child.number("bytes")) : null,
          Fields.text(child, "ephemeral_owner"));
    }
    return table;
  }

  static Table sessions(List<Json> sessions) {
    Table table =
        new Table("SESSION", "ADDRESS", "MEMBER", "USER", "TIMEOUT", "NODES", "STATE", "TRANSPORT");
    for (Json session : sessions) {
      table.row(
          session.text("id"),
          session.text("address"),
          session.text("member"),
          session.text("user"),
          Fields.duration(session, "timeout_ms"),
          session.number("ephemeral_count"),
          state(session),
          session.text("transport", ""));
    }
    return table;
  }

  /** Prints a session with those of its nodes that the object lists. */
  void session(Json session) {
    sessionFacts(session);
    List<Json> nodes = session.list("ephemerals");
    Table table = new Table("NODE OF THE SESSION", "CREATED", "CZXID");
    for (Json node : nodes) {
      table.row(node.text("path"), Fields.time(node, "ctime", times), node.number("czxid"));
    }
    if (!nodes.isEmpty()) {
      output.line("");
      output.print(table);
    }
    if (session.flag("more")) {
      output.line("... 'lockstep tree sessions " + session.text("id") + "' lists all its znodes");
    }
  }

  Table waiters(List<Json> waiters) {
    Table table = new Table("WAITER", "SINCE", "SESSION", "ADDRESS", "MEMBER", "USER");
    for (Json waiter : waiters) {
      Json session = waiter.get("session");
      table.row(
          waiter.text("path").substring(waiter.text("path").lastIndexOf('/') + 1),
          Fields.time(waiter, "ctime", times),
          session.text("id"),
          session.text("address"),
          session.text("member"),
          session.text("user"));
    }
    return table;
  }

  private void sessionFacts(Json session) {
    fact("session", session.text("id"));
    fact("address", session.text("address"));
    fact("member", session.text("member"));
    fact("transport", session.text("transport", ""));
    fact("user", session.text("user"));
    fact("timeout", Fields.duration(session, "timeout_ms"));
    fact("state", state(session));
    fact("owns", Text.count(session.number("ephemeral_count"), "ephemeral znode"));
  }

  private static String state(Json session) {
    return session.flag("removed")
        ? "removed, ends in " + Fields.duration(session, "expires_in_ms")
        : "active";
  }

  private void fact(String name, String value) {
    if (!value.isEmpty()) {
      output.line("  %-10s%s".formatted(name, value));
    }
  }
}
