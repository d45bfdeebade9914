package io.lockstep.ops.cli;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.http.tree.ZnodeRestoreResource;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.raft.bytes.Bytes;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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

  @Option(names = "--tree", paramLabel = "PATH")
  private @Nullable String tree;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws StartupException {
    if (tree != null && (!ZnodePaths.isValid(tree) || !prefix.isEmpty())) {
      throw new StartupException(
          ExitCode.USAGE, "--tree takes a path such as /app or /, and excludes --prefix");
    }
    State state = BackupReader.read(Path.of(file)).state();

    PrintStream out =
        new PrintStream(
            new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16),
            false,
            StandardCharsets.UTF_8);
    Stamp stamp = state.log().latest().stamp();
    String time = stamp.isKnown() ? ",\"time\":\"" + Times.text(stamp.timeMillis()) + "\"" : "";
    out.print("{\"revision\":" + state.revision() + time);
    if (tree == null) {
      printKeys(out, state);
    } else {
      printNodes(out, state.tree(), tree);
    }
    out.print("\n]}\n");
    if (out.checkError()) {
      throw new StartupException(
          ExitCode.FATAL, "cannot write the output: check that its disk has room");
    }
    return ExitCode.OK.status();
  }

  private void printKeys(PrintStream out, State state) {
    out.print(",\"items\":[");
    Bytes start = Bytes.utf8(prefix);

    String separator = "\n";
    for (KeyRecord record : state.keys().startingAt(start).values()) {
      if (!record.key().startsWith(start)) {
        break;
      }
      JsonWriter json = new JsonWriter(256);
      Keys.write(json, record);
      out.print(separator + ascii(json));
      separator = ",\n";
    }

    if (prefix.isEmpty() && state.tree().ownNodes() > 0) {
      PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
      err.println("lockstep: the backup also has znodes of ZooKeeper's tree: --tree / prints them");
      err.flush();
    }
  }

  /** Prints parents first. Ephemeral nodes cannot outlive their sessions, so they are left out. */
  private static void printNodes(PrintStream out, Tree tree, String top) {
    out.print(",\"nodes\":[");
    String separator = "\n";
    for (Znode node : tree.nodes().values()) {
      if (node.kind() != ZnodeKind.EPHEMERAL && ZnodePaths.isWithin(node.path(), top)) {
        out.print(separator + ascii(ZnodeRestoreResource.toJson(node)));
        separator = ",\n";
      }
    }
  }

  /** Escapes all characters beyond ASCII, because some of them can control a terminal. */
  private static String ascii(JsonWriter json) {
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
