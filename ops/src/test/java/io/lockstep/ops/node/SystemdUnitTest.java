package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The systemd unit and the program agree on the start and on exit statuses. */
class SystemdUnitTest {
  private static final int STOPPED_BY_SIGTERM = 143;

  private static Set<Integer> statuses(String setting) throws IOException {
    String line =
        Files.readAllLines(Path.of("src/main/systemd/lockstep@.service")).stream()
            .filter(each -> each.startsWith(setting + "="))
            .findFirst()
            .orElseThrow();
    return Arrays.stream(line.substring(setting.length() + 1).split(" "))
        .map(Integer::valueOf)
        .collect(Collectors.toSet());
  }

  @Test
  void stopOfANodeIsASuccess() throws IOException {
    assertEquals(Set.of(STOPPED_BY_SIGTERM), statuses("SuccessExitStatus"));
  }

  @Test
  void startWaitsForTheNotificationOfTheNodeWithoutALimit() throws IOException {
    List<String> unit = Files.readAllLines(Path.of("src/main/systemd/lockstep@.service"));
    assertTrue(unit.containsAll(List.of("Type=notify", "TimeoutStartSec=infinity")), "" + unit);
  }

  @Test
  void backupUnitWritesToTheFolderThatThePackageCreates() throws IOException {
    String unit = Files.readString(Path.of("src/main/systemd/lockstep-backup.service"));
    String folder = unit.replaceFirst("(?s).*\nExecStart=\\S+ backup run --to (\\S+).*", "$1");
    assertTrue(unit.contains("\nReadWritePaths=" + folder + "\n"), folder);
    String postinst = Files.readString(Path.of("../packaging/debian/lockstep/postinst"));
    assertTrue(postinst.contains("-o lockstep -g lockstep -m 0700 " + folder + "\n"), folder);
  }

  @Test
  void eachUnitHasAStateFolderApartFromTheDataThatAPurgeDeletes() throws IOException {
    List<String> unit = Files.readAllLines(Path.of("src/main/systemd/lockstep@.service"));
    assertTrue(unit.contains("StateDirectory=lockstep lockstep-units/%i"), "" + unit);
    String postrm = Files.readString(Path.of("../packaging/debian/lockstep/postrm"));
    assertTrue(postrm.contains(" /var/lib/lockstep-units "), postrm);
  }

  @Test
  void permanentErrorsPreventARestart() throws IOException {
    Set<Integer> refusals =
        Stream.of(
                ExitCode.USAGE,
                ExitCode.DATA_REFUSED,
                ExitCode.IDENTITY_REFUSED,
                ExitCode.TLS_REFUSED)
            .map(ExitCode::status)
            .collect(Collectors.toSet());
    assertEquals(refusals, statuses("RestartPreventExitStatus"));
  }
}
