package io.lockstep.http.fuzz;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.frontend.fuzz.FuzzTarget;
import io.lockstep.frontend.fuzz.Parsing;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the fuzz targets with their seeds, and with the inputs on which a target once failed. */
class FuzzRegressionTest {
  private static final Path FINDINGS = Path.of("src/test/resources/fuzz/findings");

  @AfterAll
  static void stopNode() {
    FuzzedNode.stop();
  }

  static List<FuzzTarget> targets() {
    return HttpFuzzTargets.ALL;
  }

  @ParameterizedTest
  @MethodSource("targets")
  void seedsPass(FuzzTarget target) {
    List<byte[]> seeds = target.seeds().get();
    assertFalse(seeds.isEmpty());
    seeds.forEach(target.check());
  }

  @Test
  void earlierFindingsPass() throws IOException {
    List<Executable> checks = new ArrayList<>();
    try (Stream<Path> files = Files.walk(FINDINGS)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        FuzzTarget target = FuzzTarget.named(file.getParent().getFileName().toString(), targets());
        byte[] input = Files.readAllBytes(file);
        checks.add(() -> assertDoesNotThrow(() -> target.check().accept(input), file.toString()));
      }
    }
    assertFalse(checks.isEmpty());
    assertAll(checks);
  }

  @Test
  void decoderThatAllocatesTooMuchOrThrowsAnotherExceptionIsReported() {
    byte[] input = {1};
    assertThrows(
        AssertionError.class,
        () -> Parsing.attempt(input, Malformed.class, () -> new byte[1 << 24]));
    assertThrows(
        ArrayIndexOutOfBoundsException.class,
        () -> Parsing.attempt(input, Malformed.class, () -> input[input.length]));
    assertEquals(1, Parsing.attempt(input, Malformed.class, () -> input.length));
  }
}
