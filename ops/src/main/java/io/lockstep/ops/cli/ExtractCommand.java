package io.lockstep.ops.cli;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.Times;
import io.lockstep.http.resource.Keys;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.raft.bytes.Bytes;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code lockstep backup extract}. It runs in this program, because only the state machine can read
 * a backup. The command line has its help.
 */
@Command(name = "backup extract", hidden = true)
public final class ExtractCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE")
  private String file = "";

  @Option(names = "--prefix", paramLabel = "PREFIX")
  private String prefix = "";

  @Override
  public Integer call() throws StartupException {
    State state = BackupReader.read(Path.of(file)).state();
    Bytes start = Bytes.utf8(prefix);
    PrintStream out =
        new PrintStream(
            new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16),
            false,
            StandardCharsets.UTF_8);
    Stamp stamp = state.log().latest().stamp();
    String time = stamp.isKnown() ? ",\"time\":\"" + Times.text(stamp.timeMillis()) + "\"" : "";
    out.print("{\"revision\":" + state.revision() + time + ",\"items\":[");
    MapCursor<Bytes, KeyRecord> cursor = state.keys().cursor(start);
    String separator = "\n";
    for (KeyRecord record = cursor.nextValue();
        record != null && record.key().startsWith(start);
        record = cursor.nextValue()) {
      out.print(separator + json(record));
      separator = ",\n";
    }
    out.print("\n]}\n");
    if (out.checkError()) {
      throw new StartupException(
          ExitCode.FATAL, "cannot write the output: check that its disk has room");
    }
    return ExitCode.OK.status();
  }

  /** Escapes all characters beyond ASCII, because some of them can control a terminal. */
  private static String json(KeyRecord record) {
    JsonWriter json = new JsonWriter(256);
    Keys.write(json, record);
    StringBuilder text = new StringBuilder();
    String plain = json.toString();
    for (int i = 0; i < plain.length(); i++) {
      char c = plain.charAt(i);
      if (c < 0x7f) {
        text.append(c);
      } else {
        text.append("\\u").append(HexFormat.of().toHexDigits(c));
      }
    }
    return text.toString();
  }
}
