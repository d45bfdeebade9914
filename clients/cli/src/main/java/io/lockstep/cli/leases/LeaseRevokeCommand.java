package io.lockstep.cli.leases;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.ApiRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockstep lease revoke}. */
@Command(description = "End a lease, and with it its keys and grants.")
public final class LeaseRevokeCommand extends AdminCommand {
  @Mixin final LeaseArgument lease = new LeaseArgument();

  @Override
  protected int run() {
    output().result(delete(lease.path(), ApiRequest.Retry.KEYED), "Ended the lease.");
    return ExitStatus.OK;
  }
}
