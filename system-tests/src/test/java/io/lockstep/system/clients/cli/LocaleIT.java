package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Names, keys, values and paths mean the same in every locale. */
@ExtendWith(LockstepExtension.class)
@SuppressWarnings("try") // grants are held for the time of a block
@InGroup(Group.PLATFORMS)
class LocaleIT {
  /** The variable u is a word in UTF-8, and l is the same word in Latin-1. */
  private static final String START = "set -e; u=$'b\\xc3\\xbcro' l=$'b\\xfcro'\n";

  private static final String WITHOUT_LOCALES =
      "unshare -rm sh -c 'mount -t tmpfs none /usr/lib/locale && exec \"$@\"' sh env";

  @TempDir private static Path folder;
  private String endpoint;

  enum Setting {
    NOT_INSTALLED("env LANG=xx_XX.UTF-8"),
    C("env LC_ALL=C"),
    LATIN_1("env LOCPATH=\"$2\" LANG=latin1"),
    NO_UTF_8_LOCALE(WITHOUT_LOCALES + " LANG=C.UTF-8");

    final String command;

    Setting(String command) {
      this.command = command;
    }
  }

  @BeforeAll
  static void compileLocale() throws Exception {
    String script = "localedef -i de_DE -f ISO-8859-1 \"$1/latin1\"";
    try (Job job = Job.shell(folder, "", script, folder.toString())) {
      job.assertStatus(0);
    }
  }

  @BeforeEach
  void connect(LockstepNode node) {
    endpoint = node.endpoint();
  }

  @ParameterizedTest
  @EnumSource
  void nameMeansTheSameLock(Setting setting, Lockstep client) throws Exception {
    String script =
        """
        lockstep lock "locale/$u" -- true || echo "status $?"
        lockstep lock "locale/$l" -- true || echo "status $?"
        """;
    try (Grant holder = client.lock("locale/büro").acquire(Duration.ZERO)) {
      String output = run(setting, script);
      String expected =
          "(?s).*'locale/büro' is busy.*status 75\n"
              + (setting == Setting.LATIN_1
                  ? ".*'locale/büro' is busy.*status 75\n"
                  : ".*NAME.* not UTF-8.*status 2\n");
      assertTrue(output.matches(expected), output);
    }
  }

  @ParameterizedTest
  @EnumSource
  void keysValuesAndPathsKeepTheirBytes(Setting setting) throws Exception {
    String script =
        """
        mkdir "$l" "$u"; cd "$l"
        echo "endpoints=$LOCKSTEP_ENDPOINTS" > "../$u/$l"
        export LOCKSTEP_CLIENT_CONFIG=../$u/$l; unset LOCKSTEP_ENDPOINTS
        lockstep kv put "KEY/$u" "$u" > /dev/null
        lockstep kv export "KEY/$u" --file "$u$l" > /dev/null 2>&1
        test -s "$u$l"
        lockstep watch "KEY/$u" --initial --count 1 --exec "echo $u \\$LOCKSTEP_WATCH_NAME > $l"
        cat "$l"
        """;
    String prefix = "locale-" + setting;
    assertEquals("büro " + prefix + "/büro\n", run(setting, script.replace("KEY", prefix)));
    assertEquals("büro", CliRun.of(endpoint, "kv", "get", prefix + "/büro").ok());
  }

  @Test
  void argumentsInTheCharacterSetOfTheLocaleAreConverted() throws Exception {
    String script =
        """
        lockstep kv put "converted/$l" "$l" > /dev/null
        lockstep lock "converted/$l" -- sh -c 'test "$LOCKSTEP_LOCK_NAME" = "converted/$0"' "$l"
        """;
    run(Setting.LATIN_1, script);
    assertEquals("büro", CliRun.of(endpoint, "kv", "get", "converted/büro").ok());
  }

  @Test
  void prefixThatIsNotUtf8IsRefusedAndAReplacementCharacterIsText() throws Exception {
    String script =
        """
        lockstep kv put $'locale/\\xef\\xbf\\xbd' a > /dev/null
        lockstep watch $'locale/\\xff' --initial --count 1 || echo "status $?"
        """;
    String output = run(Setting.C, script);
    assertTrue(output.matches("lockstep: .* not UTF-8.*\nstatus 2\n"), output);
  }

  @ParameterizedTest
  @EnumSource
  void commandOfTheServerUsesThePathOrRefusesIt(Setting setting) throws Exception {
    String script =
        """
        mkdir "$l"; cd "$l"
        for name in "$u" "$l"; do
          if lockstep certs ca --cluster a --dir "$name" > said 2>&1
          then ls "$name"/ca.crt > /dev/null; echo used
          else grep -o 'no UTF-8 locale\\|not UTF-8' said; fi
        done
        ls .. | wc -l
        """;
    String expected =
        switch (setting) {
          case NOT_INSTALLED, C -> "used\nnot UTF-8\n";
          case LATIN_1 -> "used\nused\n";
          case NO_UTF_8_LOCALE -> "no UTF-8 locale\nnot UTF-8\n";
        };
    // The job's folder has its output, its pipe and the folder of the script.
    assertEquals(expected + "3\n", run(setting, script));
  }

  private String run(Setting setting, String script) throws Exception {
    String outer = "unset LANG LC_ALL LC_CTYPE; exec " + setting.command + " bash -c \"$1\"";
    try (Job job = Job.shell(folder, endpoint, outer, START + script, folder.toString())) {
      return job.ok();
    }
  }
}
