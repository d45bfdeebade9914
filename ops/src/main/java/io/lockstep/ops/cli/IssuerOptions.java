package io.lockstep.ops.cli;

import io.lockstep.ops.config.TokenIssuer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code lockstep node} for JSON Web Tokens. */
final class IssuerOptions {
  @Option(
      names = "--jwt-issuer",
      defaultValue = "",
      paramLabel = "URL",
      description =
          "Accepts the JSON Web Tokens of this issuer, such as an OpenID provider (default: none).")
  private String jwtIssuer = "";

  @Option(
      names = "--jwt-audience",
      defaultValue = "",
      paramLabel = "NAME",
      description =
          "The audience that these JSON Web Tokens must have; required with --jwt-issuer.")
  private String jwtAudience = "";

  @Option(
      names = "--jwt-keys",
      defaultValue = "",
      paramLabel = "FILE|URL",
      description =
          "The public keys of the issuer, as a JSON Web Key Set (default: found through OpenID"
              + " discovery).")
  private String jwtKeys = "";

  @Option(
      names = "--jwt-claim",
      defaultValue = "sub",
      paramLabel = "CLAIM",
      description = "The claim with the name of the user (default: sub).")
  private String jwtClaim = "sub";

  @Nullable TokenIssuer issuer() {
    return jwtIssuer.isBlank()
        ? null
        : new TokenIssuer(
            jwtIssuer.strip(), jwtAudience.strip(), jwtKeys.strip(), jwtClaim.strip());
  }
}
