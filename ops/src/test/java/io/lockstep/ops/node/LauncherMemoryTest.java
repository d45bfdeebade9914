package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.node.FakeCheckout.Run;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher fits the heap to the memory limit of its cgroup and to the machine. */
@Execution(ExecutionMode.CONCURRENT)
class LauncherMemoryTest {
  private static final String NO_LIMIT_V1 = "9223372036854771712";

  @TempDir private Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = new FakeCheckout(directory);
    checkout.build();
    checkout.writeSystemFile("proc/meminfo", "MemTotal:       16777216 kB\nMemFree: 1 kB");
  }

  @ParameterizedTest
  @CsvSource({"416,128", "512,204", "1024,614", "1536,1024", "8192,1024"})
  void defaultHeapLeavesRoomWithinTheLimit(long limit, long heap) throws Exception {
    limitContainer(limit);
    Run node = startedNode(Map.of());
    assertEquals("-Xmx" + heap + "m", node.last("-Xmx"));
    assertEquals("-Xms" + heap + "m", node.last("-Xms"));
    assertEquals(heap < 1024, node.output().contains("the heap is " + heap), node.output());
  }

  @Test
  void smallestLimitOfACgroupAndItsParentsApplies() throws Exception {
    mountVersionTwo("/a.slice/b.slice/lockstep@n1.service");
    checkout.writeSystemFile("cgroup/a.slice/b.slice/lockstep@n1.service/memory.max", "max");
    checkout.writeSystemFile("cgroup/a.slice/b.slice/memory.max", bytes(512));
    checkout.writeSystemFile("cgroup/a.slice/memory.max", bytes(1024));
    checkout.writeSystemFile("cgroup/other.slice/memory.max", bytes(256));
    assertEquals("-Xmx204m", startedNode(Map.of()).last("-Xmx"));
  }

  @ParameterizedTest
  @CsvSource({
    "/,/docker/c1,docker/c1,'rw,memory'",
    "/docker/c1,/docker/c1,.,'rw,memory'",
    "/docker/c1,/docker/c1/service,service,'rw,memory,hugetlb'"
  })
  void limitOfCgroupVersionOneApplies(String root, String cgroup, String folder, String options)
      throws Exception {
    checkout.writeSystemFile("proc/self/cgroup", "5:cpu,cpuacct:/\n4:memory:" + cgroup + "\n0::/");
    checkout.writeSystemFile(
        "proc/self/mountinfo",
        String.join(
            "\n",
            mount("/", "cpu", "cgroup cgroup rw,cpu,cpuacct"),
            mount(root, "memory", "cgroup cgroup " + options),
            mount("/", "unified", "cgroup2 cgroup2 rw")));
    checkout.writeSystemFile("memory/memory.limit_in_bytes", NO_LIMIT_V1);
    assertEquals("-Xmx1024m", startedNode(Map.of()).last("-Xmx"));
    checkout.writeSystemFile("memory/" + folder + "/memory.limit_in_bytes", bytes(512));
    assertEquals("-Xmx204m", startedNode(Map.of()).last("-Xmx"));
  }

  /** A machine may have swap space, so even a very small one starts. */
  @ParameterizedTest
  @CsvSource({"1024,614", "300,128"})
  void defaultHeapFitsASmallMachine(long memory, long heap) throws Exception {
    checkout.writeSystemFile("proc/meminfo", "MemTotal: " + (memory << 10) + " kB");
    assertEquals("-Xmx" + heap + "m", startedNode(Map.of()).last("-Xmx"));
  }

  @Test
  void limitThatIsTooSmallRefusesANodeButNoOtherCommand() throws Exception {
    limitContainer(256);
    Run node = checkout.launch(Map.of(), "node");
    assertEquals(ExitCode.USAGE.status(), node.status(), node.output());
    assertTrue(
        node.output().contains("is 256 MiB, but a node needs at least 416 MiB"), node.output());
    assertEquals("-Xmx128m", checkout.launch(Map.of(), "version").last("-Xmx"));
    assertEquals(0, checkout.launch(Map.of(), "node", "--help").status());
  }

  @ParameterizedTest
  @CsvSource({
    "256,128m,'',-Xmx128m,true",
    "1024,1g,'',-Xmx1024m,true",
    "1024,'',-Xmx2g,-Xmx2g,true",
    "1024,'',-Xms1g,-Xmx1024m,true",
    "1024,1g,-Xmx512m,-Xmx512m,false",
    "2048,1g,'',-Xmx1024m,false"
  })
  void heapThatTheUserSetsIsUsedAndWarnedOfIfItDoesNotFit(
      long limit, String heap, String options, String maximum, boolean warns) throws Exception {
    limitContainer(limit);
    Run node = startedNode(Map.of("LOCKSTEP_HEAP", heap, "LOCKSTEP_JAVA_OPTS", options));
    assertEquals(maximum, node.last("-Xmx"));
    assertEquals(warns, node.output().contains("the kernel may kill it"), node.output());
  }

  @Test
  void classCacheIsUsedButNotCreatedWithinASmallLimit() throws Exception {
    limitContainer(512);
    Run first = startedNode(Map.of());
    assertTrue(first.output().contains("class cache needs 1024 MiB"), first.output());
    assertFalse(first.output().contains("Preparing"), first.output());
    limitContainer(2048);
    assertEquals(0, checkout.launch(Map.of(), "prepare").status());
    limitContainer(512);
    Run second = startedNode(Map.of());
    assertTrue(second.output().contains("-XX:AOTCache="), second.output());
    assertFalse(second.output().contains("class cache needs"), second.output());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id=n1\nheap=4g\n",
        "\uFEFF HEAP : '4 GB' # large\r\nid=n1",
        "#heap=1g\rLOCKSTEP_HEAP 4096m",
        "heap=\\\n  4g"
      })
  void optionsFileSetsTheHeapInEachSpelling(String text) throws Exception {
    Path file = Files.writeString(directory.resolve("n1.properties"), text);
    Run node = checkout.launch(Map.of(), "node", "--check", "--config", file.toString());
    assertEquals("-Xmx4096m", node.last("-Xmx"));
    assertFalse(node.output().contains("heapIsDefault"), node.output());
  }

  @ParameterizedTest
  @ValueSource(strings = {"heap=“4g”", "heap=4g\u00A0", "\u00A0heap=4g"})
  void heapWithCurlyQuotesOrInvisibleBlanksIsLeftForTheNodeToRefuse(String text) throws Exception {
    Path file = Files.writeString(directory.resolve("n1.properties"), text);
    Run node = checkout.launch(Map.of(), "node", "--check", "--config", file.toString());
    assertTrue(node.output().contains("heapIsDefault"), node.output());
  }

  @Test
  void heapOptionOverridesTheVariableAndTheVariableOverridesTheFile() throws Exception {
    String file = Files.writeString(directory.resolve("n1.properties"), "heap=lots").toString();
    Run wrong = checkout.launch(Map.of("LOCKSTEP_CONFIG", file), "node", "--check");
    assertEquals(ExitCode.USAGE.status(), wrong.status());
    assertTrue(wrong.output().contains("heap in " + file + " is 'lots'"), wrong.output());
    Map<String, String> both = Map.of("LOCKSTEP_CONFIG", file, "LOCKSTEP_HEAP", "2g");
    assertEquals("-Xmx2048m", checkout.launch(both, "node").last("-Xmx"));
    assertEquals("-Xmx3072m", checkout.launch(both, "node", "--heap", "3g").last("-Xmx"));
  }

  @Test
  void commandsThatLoadAStateChooseTheHeapFromItsSize() throws Exception {
    Path folder = Files.createDirectory(directory.resolve("my backups"));
    String backup = sparseFile(folder.resolve("a"), 32, 0);
    sparseFile(folder.resolve("b"), 16, 0);
    assertEquals("-Xmx2304m", maximum("restore", "--id", "n1", backup));
    assertEquals("-Xmx2304m", maximum("restore", folder.toString()));
    assertEquals("-Xmx2304m", maximum("backup", "extract", backup, "/"));
    assertEquals("-Xmx3328m", maximum("recover", folder.toString()));
    assertEquals("-Xmx2304m", maximum("restore", sparseFile(directory.resolve("z"), 2, 0x1f8b)));
    assertEquals("-Xmx1024m", maximum("restore", "missing"));
    assertEquals("-Xmx12902m", maximum("restore", "/dev/stdin"));
    Map<String, String> own = Map.of("LOCKSTEP_HEAP", "200m");
    assertEquals("-Xmx200m", checkout.launch(own, "restore", backup).last("-Xmx"));
    limitContainer(1024);
    assertEquals("-Xmx614m", maximum("restore", backup));
  }

  private String maximum(String... arguments) throws Exception {
    return checkout.launch(Map.of(), arguments).last("-Xmx");
  }

  private static String sparseFile(Path path, long mebibytes, int magic) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.writeShort(magic);
      file.setLength(mebibytes << 20);
    }
    return path.toString();
  }

  private Run startedNode(Map<String, String> environment) throws Exception {
    Run node = checkout.launch(environment, "node");
    assertEquals(0, node.status(), node.output());
    return node;
  }

  private void limitContainer(long mebibytes) throws IOException {
    mountVersionTwo("/");
    checkout.writeSystemFile("cgroup/memory.max", bytes(mebibytes));
  }

  private void mountVersionTwo(String cgroup) throws IOException {
    checkout.writeSystemFile("proc/self/cgroup", "0::" + cgroup);
    checkout.writeSystemFile(
        "proc/self/mountinfo", mount("/", "cgroup", "cgroup2 cgroup2 rw,memory_recursiveprot"));
  }

  private String mount(String root, String folder, String fileSystem) {
    return "40 36 0:36 " + root + " " + directory.resolve(folder) + " rw shared:9 - " + fileSystem;
  }

  private static String bytes(long mebibytes) {
    return Long.toString(mebibytes << 20);
  }
}
