package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command stores nothing from a file in Latin-1 or UTF-16. */
class OtherEncodingsTest {
  @TempDir Path folder;

  /** A lenient decoder reads the bytes of "Á»" as the character "{". */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "txn | {'then':[{'put':'a','value':'ö'}]} | value_base64",
        "txn | {'then':[{'put':'a','value':'Á»'}]} | value_base64",
        "kv import | {'items':[{'key':'a','value':'ö'}]} | value_base64",
        "kv import | {'items':[{'key':'a','value':'Á»'}]} | value_base64",
        "user put ann --roles=r --password-file | schön-und-lang | save it as UTF-8",
        "role put r --file | {'permissions':[{'resource':'kv','prefix':'ö'}]} | save it as UTF-8"
      })
  void fileThatIsNotUtf8IsRefused(String command, String content, String remedy)
      throws IOException {
    Path file = Files.writeString(folder.resolve("file"), content.replace('\'', '"'), ISO_8859_1);

    try (CannedNode node = new CannedNode()) {
      String said = node.run(2, command + " " + file);

      assertTrue(said.contains("not UTF-8") && said.contains(remedy), said);
      assertEquals(List.of(), node.requests);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"txn", "kv import", "user put ann --roles=r --password-file", "role put r --file"})
  void fileInUtf16IsRefusedWithTheAdviceToSaveItAsUtf8(String command) throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "\uFEFF{\"items\":[]}", UTF_16LE);

    try (CannedNode node = new CannedNode()) {
      String said = node.run(2, command + " " + file);

      assertTrue(said.contains("save it as UTF-8"), said);
      assertEquals(List.of(), node.requests);
    }
  }
}
