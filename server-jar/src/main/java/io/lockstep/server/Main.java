package io.lockstep.server;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The entry point of {@code java -jar lockstep.jar}. It runs on Java 17, so that a test kit on that
 * version can ask it for a newer one.
 */
public final class Main {
  private static final Set<String> SERVER_COMMANDS =
      Set.of("up", "node", "restore", "recover", "certs", "backup extract", "backup verify");

  private static final String SERVER_HELP =
      """
      Run nodes, for development and tests:
        up       start three nodes on this machine, to try Lockstep out
        node     start one node in the foreground
        restore  make the first node of a new cluster from a backup
        recover  make the first node of a new cluster from the data of one remaining member
        certs    create the certificates of members and clients
      """;

  private Main() {}

  /** Runs a command of {@code lockstep}. */
  public static void main(String[] arguments)
      throws ReflectiveOperationException, URISyntaxException {
    Path jar = Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    System.setProperty("lockstep.runnableJar", jar.toString());
    try {
      run(new NestedJars(jar, NestedJars.cacheFolder(System.getenv())), List.of(arguments));
    } catch (IOException e) {
      fail("cannot unpack " + jar + ": set LOCKSTEP_CACHE to a folder with free space (" + e + ")");
    } catch (IllegalStateException e) {
      fail(String.valueOf(e.getMessage()));
    }
  }

  private static void run(NestedJars jars, List<String> words)
      throws IOException, ReflectiveOperationException {
    String first = words.isEmpty() ? "" : words.get(0);
    List<String> forServer = serverArguments(words);
    if (first.equals("java")) { // for the test kits and bin/lockstep-portable
      System.out.println(JavaRuntimes.find());
    } else if (first.equals("prepare")) {
      jars.unpack("server", name -> true);
    } else if (!forServer.isEmpty()) {
      runServer(jars, forServer);
    } else if (words.isEmpty()) {
      System.out.println("Usage: java -jar lockstep.jar COMMAND [OPTIONS]\n\n" + SERVER_HELP);
      System.out.println("The command 'help' also lists the commands that use a cluster.");
    } else {
      requireJava(first);
      if (words.size() == 1 && Set.of("help", "-h", "--help").contains(first)) {
        System.out.println(SERVER_HELP);
      }
      callMain("io.lockstep.cli.Main", jars.unpack("cli", name -> true), words);
    }
  }

  /** Returns the arguments for the server's program, or none for a command of the client. */
  static List<String> serverArguments(List<String> given) {
    List<String> words = new ArrayList<>(given);
    if (words.size() > 1 && words.get(0).equals("help")) {
      words.remove(0);
      words.add("--help");
    }
    boolean help = words.contains("-h") || words.contains("--help");
    // Only the server's program can read the state in a backup.
    if (words.size() > 1
        && words.get(0).equals("backup")
        && !help
        && (words.get(1).equals("extract") || words.contains("--full"))) {
      words.set(0, "backup " + words.remove(1));
    }
    return !words.isEmpty() && SERVER_COMMANDS.contains(words.get(0)) ? words : List.of();
  }

  private static void runServer(NestedJars jars, List<String> words)
      throws IOException, ReflectiveOperationException {
    requireJava(words.get(0));
    System.setProperty("lockstep.defaultJournal", "file");
    System.setProperty("chronicle.analytics.disable", "true");
    System.setProperty("io.netty.jfr.enabled", "false");
    // Bouncy Castle would slow down a node's first TLS connection.
    boolean certs = words.get(0).equals("certs");
    List<Path> libraries = jars.unpack("server", name -> certs || !name.startsWith("bc"));
    callMain("io.lockstep.ops.Main", libraries, words);
  }

  private static void requireJava(String command) throws IOException {
    if (Runtime.version().feature() < JavaRuntimes.VERSION_MIN) {
      throw new IllegalStateException(
          "'%s' needs Java %s or newer: start the jar with %s"
              .formatted(command, JavaRuntimes.VERSION_MIN, JavaRuntimes.find()));
    }
  }

  private static void callMain(String type, List<Path> libraries, List<String> words)
      throws IOException, ReflectiveOperationException {
    URL[] urls = new URL[libraries.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = libraries.get(i).toUri().toURL();
    }
    ClassLoader loader = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
    Thread.currentThread().setContextClassLoader(loader);
    Object arguments = words.toArray(new String[0]);
    loader.loadClass(type).getMethod("main", String[].class).invoke(null, arguments);
  }

  private static void fail(String message) {
    System.err.println("lockstep: " + message);
    System.exit(1);
  }
}
