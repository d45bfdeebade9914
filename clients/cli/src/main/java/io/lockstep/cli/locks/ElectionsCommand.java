package io.lockstep.cli.locks;

import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import picocli.CommandLine.Command;

/** {@code lockstep elections}. */
@Command(description = "List the elections and their leaders, the oldest grant first.")
public final class ElectionsCommand extends GrantListCommand {
  public ElectionsCommand() {
    super("/v1/elections", "VALUE");
  }

  @Override
  String detail(Json election, Json holder) {
    Bytes value = Fields.bytes(election, "value");
    long size = election.number("value_bytes", 0);
    // The list omits a long value.
    return size > value.size() ? "(" + Text.size(size) + ")" : Fields.preview(value);
  }
}
