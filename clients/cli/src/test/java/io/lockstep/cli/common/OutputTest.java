package io.lockstep.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Json;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OutputTest {
  private static final String HOSTILE = "a\033[2J\u009b\u007f\r\n\u202eé";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private Output output(boolean terminal, Map<String, String> environment) {
    return new Output(
        new Invocation(environment, InputStream.nullInputStream(), out, out, terminal, terminal),
        false);
  }

  private String written(Output output) {
    output.flush();
    String text = out.toString(UTF_8);
    out.reset();
    return text;
  }

  @Test
  void tableAlignsAndEscapesItsCells() {
    Output output = output(false, Map.of());
    output.print(new Table("NAME", "OWNER").row("a\tlong", null).row(7, HOSTILE));
    assertEquals(
        "NAME     OWNER\na\\tlong  -\n7        a\\u001b[2J\\u009b\\u007f\\r\\n\\u202eé\n",
        written(output));
  }

  @Test
  void jsonOnATerminalKeepsItsValueWithoutControlCharacters() {
    Output output = output(true, Map.of());
    output.json(Json.object().put("name", HOSTILE));
    String text = written(output);
    assertEquals(HOSTILE, Json.parse(text).text("name"));
    assertTrue(text.matches("[ -~é\n]*"), text);
  }

  @Test
  void onlyATerminalGetsColors() {
    assertEquals("\033[31mx\033[0m\n", red(output(true, Map.of())));
    assertEquals("x\n", red(output(false, Map.of())));
    assertEquals("x\n", red(output(true, Map.of("NO_COLOR", "1"))));
    assertEquals("x\n", red(output(true, Map.of("TERM", "dumb"))));
  }

  private String red(Output output) {
    output.line(Color.RED, "x");
    return written(output);
  }

  @Test
  void progressOnATerminalIsErasedAtTheEnd() throws Exception {
    Output output = output(true, Map.of());
    CompletableFuture<Boolean> asked = new CompletableFuture<>();
    Progress progress =
        output.progress(() -> {
          asked.complete(true);
          return "waiting";
        });
    try (progress) {
      asked.get(60, TimeUnit.SECONDS);
    }
    String text = written(output);
    assertTrue(text.contains("lockstep: waiting ...") && text.endsWith("\r\033[K"), text);
  }

  @Test
  void failedWriteEndsTheCommand() throws Exception {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    Output output =
        new Output(
            new Invocation(Map.of(), InputStream.nullInputStream(), closed, out, false, false),
            false);
    output.line("lost");
    assertEquals(1, assertThrows(CommandException.class, output::flush).status());
  }
}
