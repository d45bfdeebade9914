package io.lockstep.cli.leases;

import io.lockstep.cli.common.CommandException;
import io.lockstep.client.ApiRequest;
import java.util.Locale;
import picocli.CommandLine.Parameters;

/** The argument of the commands for one lease. */
public final class LeaseArgument {
  @Parameters(paramLabel = "ID", description = "The id of the lease.")
  String id = "";

  String path() {
    return "/v1/leases/" + ApiRequest.escape(normalize(id));
  }

  public static String normalize(String id) {
    if (id.isBlank()) {
      throw CommandException.usage("the id is empty: give an id from 'lockstep lease list'");
    }
    return id.strip().toLowerCase(Locale.ROOT);
  }
}
