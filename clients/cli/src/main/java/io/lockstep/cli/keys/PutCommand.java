package io.lockstep.cli.keys;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Input;
import io.lockstep.cli.common.KeyRequests;
import io.lockstep.cli.common.PlainArguments;
import io.lockstep.cli.leases.LeaseArgument;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.LockstepException;
import io.lockstep.client.PutOption;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv put}. */
@Command(
    description = "Write a key.",
    footer = "Example: lockstep kv put app/config --content-type application/json < config.json")
public final class PutCommand extends ClusterCommand implements PlainArguments.Receiver {
  @Mixin final KeyArgument key = new KeyArgument();

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value, or - for the exact bytes of the standard input (the default).",
      converter = CallerBytes.Any.class)
  String value = "-";

  @Option(
      names = "--content-type",
      paramLabel = "TYPE",
      description = "The media type of the value.")
  @Nullable String contentType;

  @Option(names = "--ttl", paramLabel = "DURATION", description = "Delete the key after this time.")
  @Nullable Duration ttl;

  @Option(
      names = "--lease",
      paramLabel = "ID",
      description = "Delete the key when this lease ends.")
  @Nullable String lease;

  @Option(
      names = "--keep-lease",
      description =
          "Leave the key on its present lease. Without this option, --ttl or"
              + " --lease, the key becomes permanent.")
  boolean keepLease;

  @Option(
      names = "--if-revision",
      paramLabel = "REVISION",
      description =
          "Write only if the key was last changed at this revision (its mod_revision). With 0,"
              + " write only if the key does not exist.")
  @Nullable Long ifRevision;

  @Mixin final GuardOptions guards = new GuardOptions();

  @Override
  public boolean setOperands(List<String> operands) {
    if (operands.isEmpty() || operands.size() > 2) {
      return false;
    }
    key.key = operands.get(0);
    value = operands.size() == 2 ? operands.get(1) : value;
    return true;
  }

  @Override
  protected int run() throws IOException {
    Bytes name = key.single();
    PutOption[] options = options();
    Bytes bytes =
        value.equals("-")
            ? Bytes.of(Input.read(value, invocation(), Input.VALUE_BYTES_MAX))
            : Input.argument(value, "pass the value on the standard input");
    long revision = lockstep().kv().put(name, bytes, options);
    output()
        .result(
            KeyOutput.json(name).put("revision", revision),
            "Wrote '" + name + "' at revision " + revision + ".");
    if (ttl == null && lease == null && !keepLease && hadLease(name, revision)) {
      output()
          .warn("the key had a lease, and is permanent now. To keep a lease, give --keep-lease");
    }
    return ExitStatus.OK;
  }

  /** False also if the user may not read the key. The write is done, so one attempt suffices. */
  private boolean hadLease(Bytes name, long revision) {
    ApiRequest before =
        KeyRequests.of(ApiRequest::get, "/v1/kv/", name).query("at_revision", revision - 1);
    try {
      return api().call(before.retry(ApiRequest.Retry.NEVER)).json().has("lease");
    } catch (LockstepException unreadable) {
      return false;
    }
  }

  private PutOption[] options() {
    List<PutOption> options = new ArrayList<>();
    if (ttl != null) {
      options.add(PutOption.ttl(ttl));
    }
    if (lease != null) {
      options.add(PutOption.lease(LeaseArgument.normalize(lease)));
    }
    if (keepLease) {
      options.add(PutOption.keepLease());
    }
    if (options.size() > 1) {
      throw CommandException.usage(
          "--ttl, --lease and --keep-lease exclude each other: give one of them");
    }
    if (contentType != null) {
      options.add(PutOption.contentType(contentType));
    }
    Collections.addAll(options, guards.conditions(ifRevision));
    return options.toArray(new PutOption[0]);
  }
}
