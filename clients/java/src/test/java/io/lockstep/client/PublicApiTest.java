package io.lockstep.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the compiled classes with the JDK's tools. */
class PublicApiTest {
  private static final Pattern TYPE = Pattern.compile("\\b([a-z]\\w*\\.)+[A-Z]\\w*");
  private static final Pattern PUBLIC_TYPE =
      Pattern.compile(
          "(io\\.lockstep\\.client|javax\\.net\\.ssl"
              + "|java\\.(lang(\\.annotation)?|io|time|nio\\.file"
              + "|util(\\.concurrent(\\.locks)?|\\.function|\\.stream)?))\\.\\w+");
  private static final Pattern DEPENDENCY = Pattern.compile("(?m)^ +io\\.lockstep\\S* +-> +(\\S+)");
  private static final Pattern ALLOWED_PACKAGE =
      Pattern.compile(
          "(javax?|com\\.fasterxml\\.jackson\\.core"
              + "|org\\.apache\\.hc\\.core5|org\\.jspecify|io\\.lockstep\\.client)(\\..+)?");

  @Test
  void signaturesShowNoInternalOrTransportType() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("-protected"));
    try (Stream<Path> files = Files.list(classes().resolve("io/lockstep/client"))) {
      files.map(Path::toString).filter(name -> name.endsWith(".class")).forEach(arguments::add);
    }

    List<String> types =
        TYPE.matcher(run("javap", arguments)).results().map(MatchResult::group).distinct().toList();

    assertTrue(types.contains("io.lockstep.client.Grant"), types::toString);
    assertEquals(
        List.of(), types.stream().filter(PUBLIC_TYPE.asMatchPredicate().negate()).toList());
  }

  @Test
  void onlyMethodsThatDoNothingWithoutTheirResultAreMarkedToBeChecked() {
    Pattern result = Pattern.compile("client\\.(Fenced\\w+|\\w+Builder|Election|Once|ShardGroup)$");
    List<Method> methods =
        Stream.of(
                Lockstep.class,
                LockBuilder.class,
                SemaphoreBuilder.class,
                Election.class,
                Once.class,
                ShardGroup.class)
            .flatMap(type -> Stream.of(type.getDeclaredMethods()))
            .toList();

    assertTrue(methods.size() > 30, methods::toString);
    assertEquals(
        List.of(),
        methods.stream()
            .filter(m ->
                m.isAnnotationPresent(CheckReturnValue.class)
                    != result.matcher(m.getReturnType().getName()).find())
            .toList());
  }

  /** The annotations of JSpecify need not be present at run time. */
  @Test
  void clientUsesOnlyTheJdkJacksonCoreAndHttpCore() throws Exception {
    String report = run("jdeps", List.of("-verbose:package", classes().toString()));

    List<String> packages =
        DEPENDENCY.matcher(report).results().map(line -> line.group(1)).toList();

    assertTrue(packages.contains("com.fasterxml.jackson.core"), report);
    assertEquals(
        List.of(), packages.stream().filter(ALLOWED_PACKAGE.asMatchPredicate().negate()).toList());
  }

  /**
   * The conformance driver is part of the client's tests: it replaces the clock, the resolver and
   * the resources.
   */
  @Test
  void mainCodeOfOtherModulesUsesNoInternalClass() throws IOException {
    Path root = Path.of("../..");
    List<Path> sources = new ArrayList<>();
    for (String parent : List.of("", "clients", "examples")) {
      try (Stream<Path> modules = Files.list(root.resolve(parent))) {
        for (Path module : modules.toList()) {
          if (!module.endsWith("clients/java")) {
            sources.addAll(mainSources(module));
          }
        }
      }
    }
    List<String> users = new ArrayList<>();
    for (Path source : sources) {
      if (Files.readString(source).contains("io.lockstep.client.internal")) {
        users.add(source.getFileName().toString());
      }
    }

    assertEquals(
        List.of("JavaDriverClient.java", "JavaDriverResolver.java", "JavaDriverResources.java"),
        users.stream().sorted().toList());
  }

  private static List<Path> mainSources(Path module) throws IOException {
    Path folder = module.resolve("src/main/java");
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(".java")).toList();
    }
  }

  private static Path classes() throws URISyntaxException {
    return Path.of(Lockstep.class.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private static String run(String tool, List<String> arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int status =
        ToolProvider.findFirst(tool).orElseThrow().run(out, out, arguments.toArray(String[]::new));
    assertEquals(0, status, text::toString);
    return text.toString();
  }
}
