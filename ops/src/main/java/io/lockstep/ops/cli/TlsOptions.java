package io.lockstep.ops.cli;

import io.lockstep.ops.config.DataFolder;
import io.lockstep.ops.config.TlsFolders;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code lockstep node} for certificates. */
final class TlsOptions {
  @Option(
      names = "--tls",
      defaultValue = "",
      paramLabel = "DIR",
      description = "The folder with the certificate of this node, from 'lockstep certs node'.")
  private String tls = "";

  @Option(
      names = "--tls-clients",
      defaultValue = "",
      paramLabel = "DIR",
      description =
          "A folder with a separate certificate for the client port. The node verifies client"
              + " certificates with the ca.crt in this folder (default: the --tls folder).")
  private String tlsClients = "";

  @Nullable TlsFolders folders() {
    if (tls.isBlank()) {
      if (!tlsClients.isBlank()) {
        throw new IllegalArgumentException(
            "--tls-clients needs --tls too: the certificate for connections to members");
      }
      return null;
    }
    return new TlsFolders(
        DataFolder.named("--tls", tls),
        tlsClients.isBlank() ? null : DataFolder.named("--tls-clients", tlsClients));
  }
}
