package io.lockstep.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.client.Lockstep;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class EtcdOptionsTest {
  /** The client takes the spelling [::ffff:127.0.0.1] for another host. */
  @ParameterizedTest
  @CsvSource({
    "[::ffff:127.0.0.1]:1 --etcd-user=root, https://[::ffff:127.0.0.1]:1",
    "http://[::ffff:127.0.0.1]:1 --etcd-user=root, http://[::ffff:127.0.0.1]:1",
    "127.0.0.1:1 --etcd-user=root, http://127.0.0.1:1",
    "[::ffff:127.0.0.1]:1, http://[::ffff:127.0.0.1]:1"
  })
  void passwordMeansHttpsWithoutASchemeExceptAtLoopback(String arguments, String url)
      throws IOException {
    EtcdOptions options = CommandLine.populateCommand(new EtcdOptions(), arguments.split(" "));

    try (Lockstep client = options.connect(Duration.ofSeconds(1))) {
      assertEquals(List.of(url), client.http().settings().endpoints());
    }
  }
}
