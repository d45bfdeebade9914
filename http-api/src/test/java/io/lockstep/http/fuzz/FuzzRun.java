package io.lockstep.http.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.frontend.fuzz.FuzzTarget;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One run of {@code bin/lockstep-fuzz}. Jazzer takes long to start, so one run serves several
 * targets and continues after a finding. The first byte of an input selects the target. All files
 * are in the working directory.
 */
public final class FuzzRun {
  private static final int FRAMES_COMPARED = 3;

  private final List<FuzzTarget> targets;
  private final Map<String, Long> executions = new LinkedHashMap<>();

  /** Creates a run that knows the targets of this module, and these further ones. */
  public FuzzRun(List<FuzzTarget> further) {
    targets = Stream.concat(HttpFuzzTargets.ALL.stream(), further.stream()).toList();
  }

  /** Writes the seeds of the named targets into the directory {@code corpus/TARGET}. */
  public void writeSeeds(String[] names) throws IOException {
    for (String name : names) {
      FuzzTarget target = FuzzTarget.named(name, targets);
      Path corpus = Files.createDirectories(Path.of("corpus", name));
      for (byte[] seed : target.seeds().get()) {
        byte[] input = new byte[seed.length + 1];
        input[0] = (byte) targets.indexOf(target);
        System.arraycopy(seed, 0, input, 1, seed.length);
        Files.write(corpus.resolve("seed" + hex(Arrays.hashCode(input))), input);
      }
    }
  }

  /** Selects the targets that get inputs. */
  public void begin(String[] names) {
    for (String name : names) {
      executions.put(FuzzTarget.named(name, targets).name(), 0L);
    }
    FuzzedNode.prepareForEngine();
  }

  /** Checks one input, and saves it if its target fails. */
  public void check(byte[] selected) throws IOException {
    if (selected.length == 0 || selected[0] < 0 || selected[0] >= targets.size()) {
      return;
    }
    FuzzTarget target = targets.get(selected[0]);
    if (executions.computeIfPresent(target.name(), (_, count) -> count + 1) != null) {
      byte[] input = Arrays.copyOfRange(selected, 1, selected.length);
      try {
        target.check().accept(input);
      } catch (RuntimeException | AssertionError | StackOverflowError | OutOfMemoryError e) {
        save(target, input, e);
      }
    }
  }

  /** Prints the number of inputs of each target. */
  public void end() {
    executions.forEach((name, count) -> System.out.println(name + ": " + count));
    FuzzedNode.stop();
  }

  /** Keeps the shortest input for each cause, beside its stack trace. */
  private static void save(FuzzTarget target, byte[] input, Throwable failure) throws IOException {
    Path directory = Files.createDirectories(Path.of("findings", target.name()));
    String name = hex(cause(failure).hashCode());
    Path file = directory.resolve(name + ".bin");
    if (!Files.exists(file) || Files.size(file) > input.length) {
      StringWriter trace = new StringWriter();
      failure.printStackTrace(new PrintWriter(trace));
      Files.write(file, input);
      Files.write(directory.resolve(name + ".txt"), trace.toString().getBytes(UTF_8));
    }
  }

  /** A text that is the same for most failures with the same cause. */
  private static String cause(Throwable failure) {
    List<String> frames =
        Stream.of(failure.getStackTrace())
            .map(StackTraceElement::toString)
            .filter(frame -> frame.contains("io.lockstep"))
            .limit(FRAMES_COMPARED)
            .toList();
    // A failure of a node has the frames of the check, and the real cause in its message.
    String message = failure instanceof AssertionError ? String.valueOf(failure.getMessage()) : "";
    String start = message.lines().findFirst().orElse("").replaceAll("[<\\[=0-9].*", "");
    return failure.getClass().getName() + frames + start;
  }

  private static String hex(int hash) {
    return HexFormat.of().toHexDigits(hash);
  }
}
