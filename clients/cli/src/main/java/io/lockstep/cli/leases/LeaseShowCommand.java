package io.lockstep.cli.leases;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.client.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockstep lease show}. */
@Command(description = "Show a lease, and everything that it holds or waits for.")
public final class LeaseShowCommand extends AdminCommand {
  @Mixin final LeaseArgument lease = new LeaseArgument();
  @Mixin final StaleOption consistency = new StaleOption();

  @Override
  protected int run() {
    Json found = get(lease.path() + "?attached=true", consistency);
    if (output().isJson()) {
      output().json(found);
      return ExitStatus.OK;
    }
    output().print(LeaseListCommand.table(List.of(found)));
    print(found, "keys", "holds the key");
    print(found, "locks", "holds the lock");
    print(found, "semaphores", "holds permits of");
    print(found, "elections", "leads the election");
    print(found, "waiting_for", "waits for the lock");
    print(found, "waiting_for_permits", "waits for permits of");
    print(found, "candidacies", "waits in the election");
    return ExitStatus.OK;
  }

  private void print(Json found, String field, String relation) {
    for (Json name : found.list(field)) {
      output().line("  " + relation + " " + Fields.key(name));
    }
  }
}
