package io.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MainTest {
  @ParameterizedTest
  @CsvSource({
    "up --zookeeper, up|--zookeeper",
    "help certs ca, certs|ca|--help",
    "backup extract f, backup extract|f",
    "backup verify f --full, backup verify|f|--full",
    "backup verify f, ''",
    "backup extract -h, ''",
    "lock up -- node, ''",
    "help, ''"
  })
  void onlyCommandsOfTheServerGoToItsProgram(String given, String passed) {
    assertEquals(passed, String.join("|", Main.serverArguments(List.of(given.split(" ")))));
  }
}
