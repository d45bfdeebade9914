package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.system.clients.gonode.Go;
import io.lockstep.system.clients.gonode.NodeJs;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** One language of an example that the site shows in tabs. */
record Tab(String label, String code) {
  static final Path ROOT =
      Path.of(System.getProperty("lockstep.home")).toAbsolutePath().normalize();

  private static final Pattern TAB =
      Pattern.compile("(?s)\\*\\*([\\w ]+)\\*\\*\n\n```\\w+\n(.*?)```");

  private static final String JAVA_MAIN =
      "import io.lockstep.client.*;\nvoid main() throws Exception {\nCODE}\n";

  /** Its executor delays the exit until the test creates the file {@code exit}. */
  private static final String SPRING_MAIN =
      """
      import io.lockstep.spring.boot.LockstepAutoConfiguration;
      import org.springframework.boot.SpringApplication;
      import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
      import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;

      @ImportAutoConfiguration({
        LockstepAutoConfiguration.class, TaskExecutionAutoConfiguration.class})
      public class Main {
        public static void main(String[] none) {
          String[] options = {
            "--spring.task.execution.shutdown.await-termination=true",
            "--spring.task.execution.shutdown.await-termination-period=1h"};
          Thread.currentThread().setContextClassLoader(Main.class.getClassLoader());
          var application = new SpringApplication(Main.class, Planner.class);
          System.setProperty("lockstep.lock-prefix", "planner/"); // The tests have ShedLock.
          application.run(options).getBean(java.util.concurrent.Executor.class).execute(() -> {
            System.out.println("job started");
            while (!new java.io.File("exit").exists()) {
              java.util.concurrent.locks.LockSupport.parkNanos(50_000_000);
            }
          });
        }
      }
      """;

  private static final String GO_MAIN =
      """
      package main
      import ("context"; "fmt"; "log"; lockstep "MODULE")
      var _ = fmt.Println
      var ctx = context.Background()
      var client, _ = lockstep.New()
      func main() {
      CODE}
      """;

  private static final String GO_BUILD =
      """
      module=$(go -C "$TOP/clients/go" list -m)
      sed -i "s,MODULE,$module," main.go
      go mod init example
      go mod edit -require "$module@v0.0.0" -replace "$module=$TOP/clients/go"
      go build -o example
      """;

  /** Returns the tabs of a section of a page. */
  static List<Tab> of(String page, String heading) throws IOException {
    String text = Files.readString(ROOT.resolve("docs").resolve(page));
    String section = text.split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
    List<Tab> tabs =
        TAB.matcher(section).results().map(tab -> new Tab(tab.group(1), tab.group(2))).toList();
    assertFalse(tabs.isEmpty(), page + " has tabs below " + heading);
    return tabs;
  }

  boolean isSpring() {
    return label.equals("Spring Boot");
  }

  /** Makes a program of the code, and returns the command that runs it in {@code folder}. */
  List<String> build(Path folder) throws Exception {
    return switch (label) {
      case "Shell" -> {
        Files.createSymbolicLink(folder.resolve("bin"), ROOT.resolve("bin"));
        yield List.of("bash", "-c", "exec " + code);
      }
      case "curl" ->
          List.of("sh", "-c", code.replace("http://127.0.0.1:8400", "$LOCKSTEP_ENDPOINTS"));
      case "Java" -> java(folder, completed(JAVA_MAIN), ROOT + "/clients/cli/target/lib/*");
      case "Spring Boot" -> {
        Files.writeString(folder.resolve("Planner.java"), code);
        yield java(folder, SPRING_MAIN, System.getProperty("java.class.path"));
      }
      case "Python" -> {
        Tools.require("python3", "python3");
        yield List.of("env", "PYTHONPATH=" + ROOT + "/clients/python/src", "python3", "-Bc", code);
      }
      case "Go" -> {
        Files.writeString(folder.resolve("main.go"), completed(GO_MAIN));
        Go.NEWEST.run(folder, GO_BUILD);
        yield List.of("./example");
      }
      case "Node" -> {
        Path modules = Files.createDirectory(folder.resolve("node_modules"));
        Files.createSymbolicLink(modules.resolve("lockstep-client"), NodeJs.CLIENT);
        Files.writeString(folder.resolve("main.mjs"), code);
        yield NodeJs.command("main.mjs");
      }
      default -> throw new AssertionError("no test runs the tab " + label);
    };
  }

  private String completed(String template) {
    return code.contains(" main(") ? code : template.replace("CODE", code);
  }

  private static List<String> java(Path folder, String source, String classPath)
      throws IOException {
    Files.writeString(folder.resolve("Main.java"), source);
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return List.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, "Main.java");
  }

  @Override
  public String toString() {
    return label;
  }
}
