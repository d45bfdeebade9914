package io.lockstep.cli.ids;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.Ids;
import io.lockstep.client.Json;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep id next}. */
@Command(description = "Print unique ids, each greater than all earlier ids of the sequence.")
public final class NextIdCommand extends ClusterCommand {
  @Parameters(paramLabel = "NAME", description = "The name of the sequence.")
  String name = "";

  @Option(
      names = "--count",
      paramLabel = "COUNT",
      description = "The number of consecutive ids, up to 1000000 (default: 1).")
  int count = 1;

  @Override
  protected int run() {
    Ids.Range ids = lockstep().ids().next(name, count);
    long first = ids.first();
    long last = ids.last();
    if (output().isJson()) {
      // Ids can exceed the integers that JSON keeps exact.
      output()
          .json(Json.object().put("first", Long.toString(first)).put("last", Long.toString(last)));
    } else {
      LongStream.rangeClosed(first, last).forEach(id -> output().line(Long.toString(id)));
    }
    return ExitStatus.OK;
  }
}
