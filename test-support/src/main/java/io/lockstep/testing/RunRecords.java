package io.lockstep.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The folder in which all test JVMs of a run leave the facts for its {@link RunSummary}. */
public final class RunRecords {
  private static final String SKIPPED = "skipped";
  private static final String FAILED = "failed";
  private static final String NODES = "nodes-";

  private final Path folder;
  private final String group;

  /** A test that did not run. */
  record Skip(String test, String reason) {}

  RunRecords(Path folder, String group) {
    this.folder = folder;
    this.group = group;
  }

  /** Returns the records of the run of Maven that started this JVM, if there is one. */
  public static Optional<RunRecords> ofThisRun() {
    return Optional.ofNullable(System.getProperty("tests.records"))
        .map(folder -> new RunRecords(Path.of(folder), System.getProperty(GroupFilter.PROPERTY)));
  }

  public void addNodeProcess(long pid) {
    append(NODES + group, Long.toString(pid));
  }

  /** Returns the number of node processes of this group. */
  int nodeProcesses() {
    return read(NODES + group).size();
  }

  /** Returns the groups, or lists of groups, that have started node processes. */
  List<String> groupsWithNodes() {
    String[] files = Objects.requireNonNullElse(folder.toFile().list(), new String[0]);
    return Stream.of(files)
        .filter(name -> name.startsWith(NODES))
        .map(name -> name.substring(NODES.length()))
        .sorted()
        .toList();
  }

  void add(Skip skip) {
    append(SKIPPED, skip.test() + "\t" + skip.reason().replaceAll("\\s+", " "));
  }

  /** Returns the skipped tests of all groups that have used the folder. */
  List<Skip> skips() {
    return read(SKIPPED).stream()
        .map(line -> line.split("\t", 2))
        .map(fields -> new Skip(fields[0], fields[1]))
        .toList();
  }

  void addFailure(String test, String cause) {
    append(FAILED, group + ": " + test + ": " + cause.replaceAll("\\s+", " "));
  }

  /** Returns a line for each failed test of all groups that have used the folder. */
  List<String> failures() {
    return read(FAILED);
  }

  /** A short append is atomic, so several JVMs can share a file. */
  private void append(String file, String line) {
    try {
      Files.writeString(
          Files.createDirectories(folder).resolve(file),
          line + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> read(String name) {
    try {
      Path file = folder.resolve(name);
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
