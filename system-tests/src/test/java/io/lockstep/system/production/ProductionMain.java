package io.lockstep.system.production;

import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Report;
import io.lockstep.system.harness.ResourceTrends;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.opentest4j.TestAbortedException;

/** Runs the test bed: {@code bin/lockstep-faults --production}. */
public final class ProductionMain {
  private final List<Report> reports = new ArrayList<>();
  private final TestBed bed;

  private ProductionMain(TestBed bed) {
    this.bed = bed;
  }

  public static void main(String[] arguments) throws IOException {
    List<String> words = List.of(arguments);
    if (words.contains("--help") || words.contains("-h")) {
      System.out.println(ProductionOptions.USAGE);
      return;
    }
    try {
      Path caller = Path.of(System.getProperty("lockstep.callerDirectory", "")).toAbsolutePath();
      System.exit(run(ProductionOptions.parse(words, caller)) ? 0 : 1);
    } catch (IllegalArgumentException wrong) {
      System.err.println("lockstep-faults: " + wrong.getMessage());
      System.exit(2);
    }
  }

  private static boolean run(ProductionOptions options) throws IOException {
    // A signal must not leave nodes running.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() ->
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    Path folder = Files.createTempDirectory("lockstep-production");
    boolean held = false;
    try (TestBed bed = new TestBed(options.settings(), folder)) {
      held = new ProductionMain(bed).runAll(options);
    } catch (TestAbortedException skipped) {
      System.out.println("skipped: " + skipped.getMessage());
    } catch (Exception | AssertionError failed) {
      failed.printStackTrace();
      System.err.println("lockstep-faults: the logs and data of the nodes are in " + folder);
      return false;
    }
    Folders.delete(folder);
    return held;
  }

  private boolean runAll(ProductionOptions options) throws Exception {
    List<Disturbance> once = options.kinds();
    if (options.total() != null) {
      // A restart would hide a leak, so restarts follow the last sample.
      repeat(once.stream().filter(kind -> !kind.restartsNodes()).toList(), options.total());
      once = once.stream().filter(Disturbance::restartsNodes).toList();
    }
    for (Disturbance kind : once) {
      print(new DisturbanceRun(bed, kind).run());
    }
    long held = reports.stream().filter(Report::held).count();
    System.out.println(held + " of " + reports.size() + " held");
    return held == reports.size();
  }

  private void repeat(List<Disturbance> kinds, Duration total) throws Exception {
    ResourceTrends trends = new ResourceTrends();
    long end = System.nanoTime() + total.toNanos();
    int runsMin = Math.max(kinds.size(), ResourceTrends.SAMPLES_MIN);
    for (int i = 0; i < runsMin || end - System.nanoTime() > 0; i++) {
      print(new DisturbanceRun(bed, kinds.get(i % kinds.size())).run());
      StoredData.clear(bed);
      trends.sample(bed.cluster.nodes);
    }
    Report report = trends.report();
    if (!report.held()) {
      report.note("logs: " + bed.keepLogs("resources"));
    }
    print(report);
  }

  private void print(Report report) {
    reports.add(report);
    System.out.println(report);
  }
}
