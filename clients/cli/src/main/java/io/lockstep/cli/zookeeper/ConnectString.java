package io.lockstep.cli.zookeeper;

import io.lockstep.cli.common.CommandException;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The servers of an ensemble, as ZooKeeper's clients take them.
 *
 * @param chroot the path after the last server; {@code /} if there is none
 */
record ConnectString(List<Host> hosts, String chroot) {
  private static final int DEFAULT_PORT = 2181;
  private static final Pattern HOST =
      Pattern.compile("(?:\\[([\\w:.%]+)]|([\\w.-]+))(?::(\\d{1,5}))?");

  record Host(String name, int port) {
    @Override
    public String toString() {
      return (name.contains(":") ? "[" + name + "]" : name) + ":" + port;
    }
  }

  static ConnectString parse(String text) {
    if (text.matches("(\\.{0,2}|~)/.*") && new File(text).exists()
        || new File(text, "version-2").isDirectory() && text.contains("/")) {
      throw CommandException.usage(
          "'"
              + text
              + "' is a file or a directory, but the import reads from a server. Copy the data"
              + " directory, write dataDir=COPY, dataLogDir=COPY_OF_LOG and clientPort=2199 to"
              + " zoo.cfg, run 'zkServer.sh start-foreground ./zoo.cfg', and import from"
              + " localhost:2199");
    }
    if (text.contains("://") || text.split("/", 2)[0].contains("@")) {
      throw CommandException.usage(
          "CONNECT-STRING has a scheme or a user: give only servers, such as zk1:2181,zk2:2181");
    }
    int slash = text.indexOf('/');
    List<Host> hosts = new ArrayList<>();
    for (String server : (slash < 0 ? text : text.substring(0, slash)).split(",", -1)) {
      if (!server.isBlank()) {
        hosts.add(host(server.strip()));
      }
    }
    if (hosts.isEmpty()) {
      throw CommandException.usage("CONNECT-STRING names no server: give one, such as zk1:2181");
    }
    return new ConnectString(hosts, slash < 0 ? "/" : checked(text.substring(slash).strip()));
  }

  private static Host host(String text) {
    Matcher parts = HOST.matcher(text);
    int port = 0;
    if (parts.matches()) {
      port = parts.group(3) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(3));
    }
    if (port < 1 || port > 0xffff) {
      throw CommandException.usage(
          "'" + text + "' in CONNECT-STRING is not a server: give HOST:PORT or [ADDRESS]:PORT");
    }
    return new Host(parts.group(1) == null ? parts.group(2) : parts.group(1), port);
  }

  /** The path from the root of a node that the clients of this connect string call {@code path}. */
  String resolve(String path) {
    String below = checked(path);
    String whole = chroot.equals("/") ? below : below.equals("/") ? chroot : chroot + below;
    if ((whole + "/").startsWith(SourceNode.SYSTEM + "/")) {
      throw CommandException.usage(whole + " belongs to ZooKeeper itself: give another path");
    }
    return whole;
  }

  /** Returns the path without a final slash. */
  private static String checked(String path) {
    String ended = path.endsWith("/") ? path : path + "/";
    if (!path.startsWith("/") || List.of("//", "/./", "/../").stream().anyMatch(ended::contains)) {
      throw CommandException.usage(
          "'" + path + "' is not the path of a znode: give an absolute one, such as /hbase");
    }
    return ended.substring(0, Math.max(1, ended.length() - 1));
  }
}
