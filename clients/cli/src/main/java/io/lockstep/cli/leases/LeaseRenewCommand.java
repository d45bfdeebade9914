package io.lockstep.cli.leases;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.UnavailableException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep lease renew}. */
@Command(description = "Renew a lease.")
public final class LeaseRenewCommand extends ClusterCommand {
  private static final long RETRY_PAUSE_MILLIS = 100;

  @Mixin final LeaseArgument lease = new LeaseArgument();

  @Option(
      names = "--keep-alive",
      description =
          "Continue to renew the lease until you stop this command, and keep trying during an"
              + " outage. The exit status is 76 when the cluster says that the lease has ended.")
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

  /**
   * Tries without a limit, because a lease does not age while the cluster has no leader. The short
   * timeouts leave a silent node in time, and keep the client's pauses short.
   */
  private Json renewAgain(Duration ttl) throws InterruptedException {
    for (boolean warned = false; ; warned = true) {
      try {
        ApiRequest request = renewal().timeout(ttl.dividedBy(3)).attemptTimeout(ttl.dividedBy(6));
        return api().call(request).json();
      } catch (LockstepException e) {
        if (e.code().equals("lease-expired") || e.code().equals("lease-not-found")) {
          throw new CommandException(ExitStatus.LOST, "the lease has ended: create a new one");
        }
        if (isFinal(e)) {
          throw e;
        }
        if (!warned) {
          output().warn("a renewal has failed, and the command keeps trying: " + e.getMessage());
        }
        Thread.sleep(RETRY_PAUSE_MILLIS);
      }
    }
  }

  /** Whether a node has refused the renewal for a reason that does not pass. */
  private static boolean isFinal(LockstepException failure) {
    int status = failure.status();
    return !(failure instanceof UnavailableException)
        && status / 100 == 4
        && status != 408
        && status != 429;
  }

  private ApiRequest renewal() {
    return ApiRequest.post(lease.path() + ":renew").retry(Retry.REPEATABLE);
  }
}
