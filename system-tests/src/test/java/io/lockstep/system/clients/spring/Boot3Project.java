package io.lockstep.system.clients.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

/** A user's project for Spring Boot 3.5, which Maven builds with Lockstep's published POMs. */
record Boot3Project(Path folder) {
  private static final Path SOURCE =
      Nodes.HOME.resolve("system-tests/src/test/resources/spring-boot-3");
  private static final Map<String, String> ARTIFACTS =
      Map.of(
          "java", "lockstep-client",
          "shedlock", "lockstep-shedlock",
          "spring-integration", "lockstep-spring-integration",
          "spring-boot", "lockstep-spring-boot-starter");

  static Boot3Project build(Path folder) throws Exception {
    for (String file : List.of("pom.xml", "src/main/java/shop/Shop.java")) {
      copy(SOURCE.resolve(file), folder.resolve(file));
    }
    String version = version();
    Path log = folder.resolve("maven.log");
    ProcessBuilder maven =
        new ProcessBuilder(
            "mvn",
            "-B",
            "-q",
            "-Dmaven.repo.local=" + repository(folder.resolve("repository"), version),
            "-Dlockstep.version=" + version,
            "-Dmdep.outputFile=libraries",
            "compile",
            "dependency:build-classpath");
    maven.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    maven.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    Process process = maven.start();
    try {
      assertEquals(0, process.waitFor(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
    return new Boot3Project(folder);
  }

  /** The class path that Maven has resolved. */
  String libraries() throws IOException {
    return Files.readString(folder.resolve("libraries"));
  }

  Instance start(String endpoint, String token) throws IOException {
    return new Instance(
        folder.resolve("log"),
        endpoint,
        List.of(
            "-cp",
            folder.resolve("target/classes") + ":" + libraries(),
            "shop.Shop",
            "--lockstep.auth-token=" + token,
            "--lockstep.timeout=5s",
            "--lockstep.lock-prefix=shop/"));
  }

  private static String version() throws IOException {
    Properties built = new Properties();
    try (var in =
        Files.newInputStream(
            Nodes.HOME.resolve("clients/java/target/maven-archiver/pom.properties"))) {
      built.load(in);
    }
    return built.getProperty("version");
  }

  /** Has Lockstep's artifacts of this build, and links to the user's repository for all others. */
  private static Path repository(Path repository, String version) throws IOException {
    Path shared = Path.of(System.getProperty("localRepository"));
    linkAllExcept("io", shared, repository);
    linkAllExcept("lockstep", shared.resolve("io"), repository.resolve("io"));
    for (Map.Entry<String, String> artifact : ARTIFACTS.entrySet()) {
      Path target = Nodes.HOME.resolve("clients/" + artifact.getKey() + "/target");
      Path installed = repository.resolve("io/lockstep/" + artifact.getValue() + "/" + version);
      String name = artifact.getValue() + "-" + version;
      copy(target.resolve(name + ".jar"), installed.resolve(name + ".jar"));
      copy(target.resolve("flattened.pom"), installed.resolve(name + ".pom"));
    }
    return repository;
  }

  private static void linkAllExcept(String name, Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.filter(each -> !each.endsWith(name)).toList()) {
        Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
      }
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    Files.copy(from, to);
  }
}
