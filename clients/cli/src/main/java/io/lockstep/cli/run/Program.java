package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.CallerLocale;
import io.lockstep.cli.common.CommandException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The user's command, with its arguments and environment. */
final class Program {
  /** The ids of the guards of a process, separated by colons. Runs can be nested. */
  private static final String RUN_VARIABLE = "LOCKSTEP_RUN";

  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  /**
   * Waits for the guard, then becomes the command. Java could not pass bytes that its locale lacks,
   * so the name and the words come with escapes. The shell interprets nothing else in them.
   */
  private static final String START =
      """
      read -r _ 2> /dev/null < "$1" || exit 76
      printf -v LOCKSTEP_LOCK_NAME %b "$2"
      export LOCKSTEP_LOCK_NAME
      shift 2
      lockstep_words=()
      for lockstep_word; do
        printf -v lockstep_word %b "$lockstep_word"
        lockstep_words+=("$lockstep_word")
      done
      exec -- "${lockstep_words[@]}"
      """;

  private final List<String> words;
  private final Map<String, String> environment;

  Program(List<String> words, Map<String, String> environment) {
    this.words = words;
    this.environment = environment;
  }

  /** Fails as a shell would if the program cannot run, so that it need not wait for a grant. */
  void requireExecutable() {
    String name = words.get(0);
    String path = environment.get("PATH");
    if (!isAscii(name) || path == null || !isAscii(path)) {
      return; // Java may be unable to name the file; the shell reports the error at the start.
    }
    List<File> files =
        name.contains("/")
            ? List.of(new File(name))
            : Arrays.stream(path.split(":", -1))
                .map(folder -> new File(folder.isEmpty() ? "." : folder, name))
                .filter(File::isFile)
                .toList();
    if (files.stream().noneMatch(File::exists)) {
      String remedy =
          name.contains(" ")
              ? "give each word as an argument, or use -- sh -c 'COMMAND'"
              : "check its name and the PATH";
      throw new CommandException(NOT_FOUND, "command '" + name + "' not found: " + remedy);
    }
    if (files.stream().noneMatch(file -> file.isFile() && file.canExecute())) {
      throw new CommandException(
          NOT_EXECUTABLE, "'" + name + "' is not an executable file: check its permissions");
    }
  }

  /** Creates the process in a session of its own. It waits until the guard lets it begin. */
  Process spawn(Guard guard, String name, long token) throws IOException {
    // With -p, bash reads no startup file and takes no functions or options from the environment.
    List<String> command = new ArrayList<>(List.of("setsid", "bash", "--norc", "-p", "-c", START));
    command.addAll(List.of("lockstep", guard.startPipe(), escape(name.getBytes(UTF_8))));
    bytesOfWords().forEach(word -> command.add(escape(word)));
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    Map<String, String> variables = builder.environment();
    // Variables that Java does not touch keep their exact bytes.
    if (!environment.equals(System.getenv())) {
      variables.clear();
      variables.putAll(environment);
    }
    CallerLocale.restore(variables);
    variables.put("LOCKSTEP_LOCK_TOKEN", Long.toString(token));
    variables.merge(RUN_VARIABLE, guard.id(), (outer, own) -> outer + ":" + own);
    return builder.start();
  }

  /** The words as this process has received them. Java replaces bytes that its locale lacks. */
  private List<byte[]> bytesOfWords() throws IOException {
    if (!words.stream().allMatch(Program::isAscii)) {
      String line = Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1);
      List<String> all = List.of(line.substring(0, line.length() - 1).split("\0", -1));
      List<String> last = all.subList(Math.max(0, all.size() - words.size()), all.size());
      if (asciiParts(last).equals(asciiParts(words))) {
        return last.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
      }
    }
    return words.stream().map(word -> word.getBytes(UTF_8)).toList();
  }

  private static List<String> asciiParts(List<String> words) {
    return words.stream().map(word -> word.replaceAll("\\P{ASCII}", "")).toList();
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }

  private static String escape(byte[] word) {
    StringBuilder text = new StringBuilder();
    for (byte b : word) {
      if (b <= 0 || b == '\\') {
        text.append("\\x").append(HexFormat.of().toHexDigits(b));
      } else {
        text.append((char) b);
      }
    }
    return text.toString();
  }
}
