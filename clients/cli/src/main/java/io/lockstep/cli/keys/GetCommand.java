package io.lockstep.cli.keys;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.PlainArguments;
import io.lockstep.cli.common.Times;
import io.lockstep.client.KeyValue;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockstep kv get}. */
@Command(
    description = {
      "Print the value of a key.",
      "A file or pipe gets the exact bytes, without a line break after them. On a terminal,"
          + " control characters appear as escapes, a value that is not UTF-8 appears in"
          + " hexadecimal, and the time and author follow the value. With -o json the result"
          + " also has the revisions and the lease."
    })
public final class GetCommand extends ClusterCommand implements PlainArguments.Receiver {
  @Mixin final KeyArgument key = new KeyArgument();
  @Mixin final ReadOptions state = new ReadOptions();

  @Override
  public boolean setOperands(List<String> operands) {
    if (operands.size() != 1) {
      return false;
    }
    key.key = operands.get(0);
    return true;
  }

  @Override
  protected int run() {
    KeyValue found =
        state.keys(lockstep(), invocation(), output()).get(key.single()).orElseThrow(key::notFound);
    if (output().isJson()) {
      output().json(KeyOutput.json(found));
    } else if (output().isTerminal()) {
      for (String line : found.value().toString().replaceFirst("\n\\z", "").split("\n", -1)) {
        output().line(line);
      }
      output().flush();
      output().note("written at " + KeyOutput.lastPut(found, Times.of(invocation())));
    } else {
      output().bytes(found.value().toArray());
    }
    return ExitStatus.OK;
  }
}
