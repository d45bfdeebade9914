package io.lockstep.system.harness;

import io.lockstep.system.harness.hosts.Commands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compiles the C files of the resource folder {@code native}. */
public final class NativeCode {
  private NativeCode() {}

  /** Compiles {@code NAME.c} into a folder, and returns the result. Skips the test without gcc. */
  public static Path compile(String name, Path folder, String... options) throws IOException {
    Tools.require("gcc", "gcc");
    Path source = folder.resolve(name + ".c");
    try (InputStream text = NativeCode.class.getResourceAsStream("/native/" + name + ".c")) {
      Files.copy(text, source);
    }
    Path result = folder.resolve(name).toAbsolutePath();
    List<String> command =
        new ArrayList<>(List.of("gcc", "-O", "-o", result.toString(), source.toString()));
    command.addAll(List.of(options));
    Commands.run(command.toArray(String[]::new));
    return result;
  }
}
