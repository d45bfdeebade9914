package io.lockstep.cli.data;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep lease renew}. */
@Command(description = "Renew a lease.")
public final class LeaseRenewCommand extends ClusterCommand {
  @Mixin final LeaseArgument lease = new LeaseArgument();

  @Option(
      names = "--keep-alive",
      description =
          "Continue to renew the lease until you stop this command. The exit status is 76 if the"
              + " lease ends.")
  boolean keepAlive;

  @Override
  protected int run() throws InterruptedException {
    Json renewed = api().call(renewal()).json();
    String time = Fields.duration(renewed, "expires_in_ms");
    output().result(renewed, "Renewed the lease for " + time + ".");
    output().flush();
    while (keepAlive) {
      Thread.sleep(renewed.number("renew_after_ms"));
      renewed = renewAgain(Duration.ofMillis(renewed.number("ttl_ms")));
    }
    return ExitStatus.OK;
  }

  /** Leaves a silent node early enough for another one to renew the lease. */
  private Json renewAgain(Duration ttl) {
    try {
      return api().call(renewal().timeout(ttl).attemptTimeout(ttl.dividedBy(6))).json();
    } catch (LockstepException e) {
      if (e.code().equals("lease-expired")) {
        throw new CommandException(ExitStatus.LOST, "the lease has ended: create a new one");
      }
      throw e;
    }
  }

  private ApiRequest renewal() {
    return ApiRequest.post(lease.path() + ":renew").retry(Retry.REPEATABLE);
  }
}
