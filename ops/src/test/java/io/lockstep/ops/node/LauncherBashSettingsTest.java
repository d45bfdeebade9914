package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.FakeCheckout.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher starts the same JVM whatever bash has obeyed before the launcher's first line. */
@Execution(ExecutionMode.CONCURRENT)
class LauncherBashSettingsTest {
  private static final String COMMANDS =
      "builtin command env exec export local read readlink return set shopt source trap true"
          + " unalias unset printf uname . [ :";

  /** The caller ignores two signals, and has a variable that ends within a UTF-8 sequence. */
  private static final String CALLER =
      "exec env --default-signal --ignore-signal=INT,USR2 LC_ALL=C.UTF-8 odd=$'\\xe9' \"$@\"";

  @TempDir private Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = new FakeCheckout(directory);
    checkout.build();
    checkout.fakeProgram(
        "java",
        """
        #!/bin/bash -p
        printf '%s\\n' "$@" "added=${ADDED-}" "path=$PATH"
        grep SigIgn /proc/self/status
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "export ADDED=1 PATH=/nowhere:$PATH; unset JAVA_HOME",
        "unset BASH_ENV; export ADDED=1",
        "set -p; export ADDED=1",
        "readonly TMOUT=1; export TMOUT; IFS=/e FUNCNEST=1 EXECIGNORE='*'",
        "set -aefkmuCET -o pipefail +B; shopt -s failglob nocasematch localvar_inherit",
        "set -x",
        "set -T; trap 'echo trap' EXIT ERR; trap '[[ $BASH_SOURCE != *lockstep ]] || echo a' DEBUG",
        "trap '' HUP QUIT TERM USR1",
        "eval \"$(printf 'function %s { echo function; }\\n' " + COMMANDS + ")\"",
        "shopt -s expand_aliases; for c in " + COMMANDS + " if [[; do alias \"$c=echo a\"; done"
      })
  void startupFileChangesNothing(String text) throws Exception {
    Path file = Files.writeString(directory.resolve("startup"), text);
    assertEquals(launch("A=1", "version"), launch("BASH_ENV=" + file, "version"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SHELLOPTS=xtrace:noglob:keyword:errexit:nounset:allexport",
        "SHELLOPTS=emacs:histexpand:history:monitor",
        "SHELLOPTS=privileged:noglob",
        "BASHOPTS=failglob:nocasematch",
        "BASH_FUNC_printf%%=() { echo function; }",
        "BASH_FUNC_unset%%=() { echo function; }"
      })
  void variableChangesNothing(String variable) throws Exception {
    assertEquals(launch("A=1", "version"), launch(variable, "version"));
  }

  /** The Debian packages give -p. */
  @ParameterizedTest
  @ValueSource(strings = {"+p", "-p"})
  void variablesOfLockstepFromTheStartupFileFillGapsAndStayOutOfArguments(String option)
      throws Exception {
    Path calls = directory.resolve("calls");
    checkout.fakeProgram(
        "env", "#!/bin/sh\necho \"$*\" >> " + calls + "\nexec /usr/bin/env \"$@\"");
    checkout.fakeProgram("java", "#!/bin/sh\necho \"<$LOCKSTEP_AUTH_TOKEN,$LOCKSTEP_CERTS,$B>\"");
    Path file =
        Files.writeString(
            directory.resolve("startup"),
            "export LOCKSTEP_AUTH_TOKEN=secret LOCKSTEP_CERTS='n w' B=1");

    Run run =
        checkout.start(
            List.of("bash", option, checkout.resolve("bin/lockstep").toString(), "version"),
            Map.of("BASH_ENV", file.toString(), "LOCKSTEP_CERTS", "own secret"));

    assertTrue(run.output().contains("<secret,own secret,>"), run.output());
    assertFalse(Files.readString(calls).contains("secret"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "unset LOCKSTEP_ENDPOINTS",
        "readonly LOCKSTEP_ENDPOINTS=production",
        "export LOCKSTEP_ENDPOINTS=production LOCKSTEP_AUTH_TOKEN=production"
      })
  void callersVariablesWinOverTheStartupFile(String text) throws Exception {
    checkout.fakeProgram("java", "#!/bin/sh\necho \"<$LOCKSTEP_ENDPOINTS$LOCKSTEP_AUTH_TOKEN>\"");
    String file = Files.writeString(directory.resolve("startup"), text).toString();
    Run run =
        checkout.launch(
            Map.of(
                "BASH_ENV",
                file,
                "LOCKSTEP_ENDPOINTS",
                "staging",
                "LOCKSTEP_AUTH_TOKEN_FILE",
                "own"),
            "version");
    assertTrue(run.output().contains("<staging>"), run.output());
  }

  /** This command runs two launchers, one after the other. */
  @Test
  void startupFileRunsOnce() throws Exception {
    Path file = Files.writeString(directory.resolve("startup"), "echo startup");
    assertEquals(
        "startup\n" + launch("A=1", "help", "up"), launch("BASH_ENV=" + file, "help", "up"));
  }

  /** Every user can read the arguments of a process. */
  @Test
  void restartPutsNoOtherVariableIntoArgumentsAndHappensOnlyIfNeeded() throws Exception {
    Path calls = Files.createFile(directory.resolve("calls"));
    checkout.fakeProgram(
        "env", "#!/bin/sh\necho \"$*\" >> " + calls + "\nexec /usr/bin/env \"$@\"");
    assertEquals(0, checkout.launch(Map.of("PASSWORD", "secret"), "version").status());
    assertEquals("", Files.readString(calls));
    Map<String, String> environment = Map.of("PASSWORD", "secret", "BASH_ENV", "/dev/null");
    assertEquals(0, checkout.launch(environment, "version").status());
    assertTrue(Files.readString(calls).contains("bash -p"));
    assertFalse(Files.readString(calls).contains("secret"));
  }

  @Test
  void optionXOfBashStillTracesTheLauncher() throws Exception {
    String launcher = checkout.resolve("bin/lockstep").toString();
    Run run = checkout.start(List.of("bash", "-x", launcher, "version"), Map.of());
    assertTrue(run.output().contains("+ find_java"), run.output());
  }

  @Test
  void bothLaunchersBeginInTheSameWay() throws IOException {
    assertEquals(beginning("bin/lockstep"), beginning("bin/lockstep-cli"));
  }

  private List<String> beginning(String launcher) throws IOException {
    return Files.readAllLines(checkout.resolve(launcher)).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("# "))
        .limit(7)
        .toList();
  }

  private String launch(String variable, String... arguments) throws Exception {
    String launcher = checkout.resolve("bin/lockstep").toString();
    String script = CALLER + " " + String.join(" ", arguments);
    Run run = checkout.start(List.of("bash", "-c", script, "caller", variable, launcher), Map.of());
    assertEquals(0, run.status(), run.output());
    return run.output();
  }
}
