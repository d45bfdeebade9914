package io.lockstep.ops.up;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The options of {@code up}, and the addresses that follow from them. Nodes count from 1. */
record UpOptions(int basePort, String data, boolean zooKeeper) {
  static final String USAGE =
      """
      Usage: lockstep up [--base-port PORT] [--data DIR] [--zookeeper]

      Starts three nodes on this machine and stops them on Ctrl-C. The next start reuses their data.

        --base-port PORT  clients on PORT, PORT+1, PORT+2; peers on PORT+100 and up (default 8400)
        --data DIR        the folder for the nodes' data (default: data beside bin in a checkout, \
      else
                          lockstep-data in the current folder)
        --zookeeper       also serves ZooKeeper's clients, on 2181, 2182, 2183; with another \
      base port
                          on PORT+50 and up
      """;

  private static final int DEFAULT_PORT = 8400;

  /**
   * Returns nothing if the arguments ask for the help text.
   *
   * @throws IllegalArgumentException if an argument is wrong
   */
  static Optional<UpOptions> parse(List<String> arguments, String defaultData) {
    String port = String.valueOf(DEFAULT_PORT);
    String data = defaultData;
    boolean zooKeeper = false;
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String word = rest.next();
      String name = word.split("=", 2)[0];
      if (name.equals("--base-port")) {
        port = value(word, rest);
      } else if (name.equals("--data")) {
        data = value(word, rest);
      } else if (word.equals("--zookeeper")) {
        zooKeeper = true;
      } else if (word.equals("-h") || word.equals("--help")) {
        return Optional.empty();
      } else {
        throw new IllegalArgumentException("unknown option '" + word + "' of lockstep up");
      }
    }
    int base = port.matches("[0-9]{1,5}") ? Integer.parseInt(port) : 0;
    if (base < 1024 || base > 65400) {
      throw new IllegalArgumentException(
          "--base-port is '" + port + "': give a number between 1024 and 65400");
    }
    if (data.isEmpty()) {
      throw new IllegalArgumentException("--data is empty: give a folder");
    }
    return Optional.of(new UpOptions(base, data, zooKeeper));
  }

  private static String value(String option, Iterator<String> rest) {
    if (option.contains("=")) {
      return option.substring(option.indexOf('=') + 1);
    }
    if (!rest.hasNext()) {
      throw new IllegalArgumentException(option + " needs a value");
    }
    return rest.next();
  }

  String clientAddress(int node) {
    return address(basePort, node);
  }

  String zooKeeperAddress(int node) {
    return address(basePort == DEFAULT_PORT ? 2181 : basePort + 50, node);
  }

  List<String> nodeArguments(int node, Path folder) {
    List<String> words = new ArrayList<>(List.of("node", "--id", "n" + node));
    words.addAll(List.of("--data", folder.resolve("n" + node).toString()));
    words.addAll(List.of("--client", clientAddress(node), "--peer", peer(node)));
    words.addAll(List.of("--cluster", "n1=%s,n2=%s,n3=%s".formatted(peer(1), peer(2), peer(3))));
    if (zooKeeper) {
      words.addAll(List.of("--zookeeper", zooKeeperAddress(node)));
    }
    return words;
  }

  private String peer(int node) {
    return address(basePort + 100, node);
  }

  private static String address(int firstPort, int node) {
    return "127.0.0.1:" + (firstPort + node - 1);
  }
}
