package io.lockstep.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImportFileTest {
  /** The output of etcdctl 3.4.16 for {@code get app/ --prefix -w json}. */
  private static final String ETCD =
      """
      {"header":{"cluster_id":11563523428058893544,"member_id":17291387555651210525,\
      "revision":6,"raft_term":2},"kvs":[
      {"key":"YXBwL2JpbmFyeQ==","create_revision":4,"mod_revision":4,"version":1,"value":"/wAK"},
      {"key":"YXBwL2NvbG9y","create_revision":2,"mod_revision":2,"version":1,"value":"Ymx1ZQ=="},
      {"key":"YXBwL2VtcHR5","create_revision":3,"mod_revision":3,"version":1},
      {"key":"YXBwL3dvcmtlcg==","create_revision":6,"mod_revision":6,"version":1,"value":"dXA=",\
      "lease":5556776417053897481}],"count":4}
      """;

  private static final String CONSUL =
      """
      [
      \t{"key": "app/", "flags": 0, "value": ""},
      \t{"key": "app/grüße", "flags": 18446744073709551615, "value": "Ymx1ZQ=="}
      ]
      """;

  @Test
  void etcdFileGivesBinaryEmptyAndLeasedKeys() throws IOException {
    assertEquals(
        List.of(
            new ImportEntry(Bytes.of("app/binary"), Bytes.of(new byte[] {-1, 0, 10}), null, false),
            entry("app/color", "blue"),
            entry("app/empty", ""),
            new ImportEntry(Bytes.of("app/worker"), Bytes.of("up"), null, true)),
        read(ETCD).entries());
    assertEquals(List.of(), read("{\"header\":{\"revision\":6}}").entries());
  }

  @Test
  void consulFileGivesKeysAndCountsFlags() throws IOException {
    assertEquals(
        new ImportFile.Content(List.of(entry("app/", ""), entry("app/grüße", "blue")), 1),
        read(CONSUL));
  }

  @Test
  void otherSpellingsGiveTheSameKeys() throws IOException {
    ImportFile.Content expected = read(CONSUL);
    assertEquals(expected, read("\uFEFF" + CONSUL.replace("\n", "\r\n")));
    assertEquals(expected, read(CONSUL.replace("key", "Key").replace("\"\"", "null")));
    assertEquals(expected, read(CONSUL.replace("Ymx1ZQ==", "Ymx1\\nZQ")));
    assertEquals(expected, read(CONSUL.replace(": 0,", ": null,")));
  }

  @Test
  void fileThatEndsAnywhereIsRefused() {
    for (String file : List.of(ETCD.strip(), CONSUL.strip())) {
      for (int length = 0; length < file.length(); length++) {
        assertRefused(file.substring(0, length), "Nothing was imported");
      }
    }
  }

  @Test
  void fileThatWouldLoseDataIsRefused() {
    assertRefused(ETCD.replace("\"count\"", "\"more\":true,\"count\""), "without a limit");
    assertRefused(ETCD.replaceAll(",\"value\":\"[^\"]*\"", ""), "--keys-only");
    assertRefused(ETCD + ETCD, "line 6: a second JSON document");
    assertRefused("[{\"key\":\"a\",\"value\":\"blue\"}]", "Consul's format");
    assertRefused(CONSUL.replace("grüße", ""), "line 3: entry 2: an earlier entry has the key");
    assertRefused("{\"a\":\"b\"}", "neither \"items\" nor \"kvs\"");
  }

  @Test
  void malformedEntryIsNamedWithItsLine() {
    assertRefused(ETCD.replace("Ymx1ZQ==", "bl ue"), "line 3: entry 2: \"value\" is not base64");
    assertRefused(items("\"key\":\"a\",\"value\":5"), "\"value\" must be a string");
    assertRefused(items("\"key\":\"a\",\"vaule\":\"\""), "exactly one of \"value\"");
    assertRefused(items("\"key\":\"\",\"value\":\"\""), "the key has 0 bytes");
    assertRefused(items("\"key\":\"" + "ü".repeat(4_097) + "\",\"value\":\"\""), "8194 bytes");
    assertRefused(items("\"key\":\"a\",\"value\":\"" + "x".repeat(1_572_865) + "\""), "1.5 MiB");
  }

  @Test
  void fileOfAnotherFormatIsRefusedWithTheWayToConvertIt() {
    for (String text :
        List.of("app:\n  color: blue\n", "---\na: b\n", "# keys\n", "\"a\": b", "A=1")) {
      assertRefused(text, "Convert YAML or other text first");
      assertRefused(text, "'lockstep kv put KEY - < FILE'");
    }
    assertRefused("{\"color\":\"blue\"}", "keys in the form {\"items\":[{\"key\":");
    byte[] etcdSnapshot = HexFormat.of().parseHex("00000000000000000400000000000000edda0ced");
    String refusal = assertThrows(CommandException.class, () -> read(etcdSnapshot)).getMessage();
    assertTrue(String.valueOf(refusal).contains("'lockstep import-etcd'"), refusal);
  }

  private static String items(String fields) {
    return "{\"items\":[{" + fields + "}]}";
  }

  private static ImportEntry entry(String key, String value) {
    return new ImportEntry(Bytes.of(key), Bytes.of(value), null, false);
  }

  private static void assertRefused(String file, String cause) {
    CommandException refusal = assertThrows(CommandException.class, () -> read(file));
    assertEquals(ExitStatus.USAGE, refusal.status());
    assertTrue(String.valueOf(refusal.getMessage()).contains(cause), refusal.getMessage());
  }

  private static ImportFile.Content read(String file) throws IOException {
    return read(file.getBytes(UTF_8));
  }

  private static ImportFile.Content read(byte[] file) throws IOException {
    return ImportFile.read(new ByteArrayInputStream(file), "keys.json", Bytes.of(""));
  }
}
