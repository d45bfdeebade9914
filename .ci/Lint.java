import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Runs Error Prone and NullAway on compiled modules, and fails on any finding.
 *
 * <p>Error Prone is slow until the JIT compiler has compiled it. One JVM for all modules pays
 * that cost once, and can use all cores.
 *
 * <p>The argument is the top directory. Each module must have its test class path in {@code
 * target/lint.classpath}. Error Prone and NullAway must be on this program's class path.
 */
final class Lint {
  private static final List<String> JAVAC_OPTIONS =
      List.of(
          "-proc:none",
          // With -Werror, Error Prone would stop after the first file that has a finding.
          "-Xmaxwarns",
          "1000",
          "-XDcompilePolicy=simple",
          "-XDaddTypeAnnotationsToSymbol=true",
          // Analyze the sources, but write no class files.
          "--should-stop=ifError=FLOW",
          "--should-stop=ifNoError=FLOW",
          // Error Prone looks for NullAway there.
          "--processor-path",
          System.getProperty("java.class.path"));

  private static final List<String> COMMON_CHECKS =
      List.of(
          // Readers know that && binds more tightly than ||.
          "-Xep:OperatorPrecedence:OFF",
          // Parentheses may still clarify an expression.
          "-Xep:UnnecessaryParentheses:OFF",
          "-XepOpt:NullAway:OnlyNullMarked=true");

  private static final List<String> MAIN_CHECKS =
      List.of("-Xep:NullAway:ERROR", "-XepOpt:NullAway:JSpecifyMode=true");

  private static final List<String> TEST_CHECKS =
      List.of(
          "-Xep:NullAway:OFF",
          // Records in tests are tables of cases, and are never compared.
          "-Xep:ArrayRecordComponent:OFF",
          // The name of a test is its summary.
          "-Xep:MissingSummary:OFF");

  private Lint() {}

  public static void main(String[] args) throws Exception {
    List<Callable<Boolean>> checks = new ArrayList<>();
    for (Path module : modules(Path.of(args[0]))) {
      if (Files.isDirectory(module.resolve("src/main/java"))) {
        checks.add(() -> check(module, "src/main/java", MAIN_CHECKS));
      }
      if (Files.isDirectory(module.resolve("src/test/java"))) {
        checks.add(() -> check(module, "src/test/java", TEST_CHECKS));
      }
    }
    boolean clean = true;
    try (ExecutorService threads =
        Executors.newFixedThreadPool(Math.min(4, Runtime.getRuntime().availableProcessors()))) {
      for (Future<Boolean> result : threads.invokeAll(checks)) {
        clean &= result.get();
      }
    }
    System.exit(clean ? 0 : 1);
  }

  /** Returns all folders that can be modules. The small ones come last, to keep all cores busy. */
  private static List<Path> modules(Path root) throws IOException {
    List<Path> modules = new ArrayList<>();
    for (String parent : List.of("", "clients", "examples")) {
      try (Stream<Path> folders = Files.list(root.resolve(parent))) {
        folders.sorted().forEach(modules::add);
      }
    }
    return modules;
  }

  /** Prints the findings for one source directory. Returns whether there are none. */
  private static boolean check(Path module, String sourceDirectory, List<String> ownChecks)
      throws IOException {
    List<String> options = new ArrayList<>(JAVAC_OPTIONS);
    options.addAll(List.of("--class-path", classPath(module)));
    options.add(
        "-Xplugin:ErrorProne "
            + String.join(" ", COMMON_CHECKS)
            + " "
            + String.join(" ", ownChecks));
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    StringWriter findings = new StringWriter();
    try (StandardJavaFileManager files =
        javac.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var sources = files.getJavaFileObjectsFromPaths(javaFiles(module.resolve(sourceDirectory)));
      return javac.getTask(findings, files, null, options, null, sources).call()
          && !findings.toString().contains("warning: ");
    } finally {
      System.err.print(findings);
    }
  }

  private static String classPath(Path module) throws IOException {
    Path target = module.resolve("target");
    return target.resolve("classes")
        + File.pathSeparator
        + Files.readString(target.resolve("lint.classpath"));
  }

  private static List<Path> javaFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
    }
  }
}
