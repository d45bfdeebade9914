package io.lockstep.spring.boot;

import static io.lockstep.spring.boot.InvalidPropertyException.naming;

import io.lockstep.client.ClientSettings;
import io.lockstep.client.Lockstep;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates a client from the properties alone: Spring has already read the environment. */
final class ClientFactory {
  private ClientFactory() {}

  static Lockstep create(LockstepProperties properties, @Nullable LockstepTokenSupplier tokens) {
    Lockstep.Builder builder = Lockstep.builder().environment(Map.of());
    naming("lockstep.endpoints", () -> builder.endpoints(properties.endpoints()).settings());
    naming("lockstep.timeout", () -> builder.timeout(properties.timeout()));
    String owner = properties.owner();
    if (owner != null && !owner.isBlank()) {
      naming("lockstep.owner", () -> builder.owner(owner));
    }
    String certs = properties.certs();
    if (certs != null && !certs.isBlank()) {
      naming("lockstep.certs", () -> builder.certificates(folder(certs.strip())));
    }
    ClientSettings complete = withToken(builder, properties, tokens);
    // Only the files in the folder are still unchecked.
    return naming("lockstep.certs", complete::connect);
  }

  private static ClientSettings withToken(
      Lockstep.Builder builder,
      LockstepProperties properties,
      @Nullable LockstepTokenSupplier tokens) {
    String token = properties.authToken();
    String file = properties.authTokenFile();
    if (tokens != null) {
      return builder.tokenSupplier(tokens).settings();
    } else if (token != null && !token.isBlank()) {
      return naming("lockstep.auth-token", () -> builder.token(token).settings());
    } else if (file != null && !file.isBlank()) {
      return naming(
          "lockstep.auth-token-file",
          () -> builder.tokenFile(Path.of(file.strip()).toAbsolutePath()).settings());
    }
    return builder.settings();
  }

  private static Path folder(String name) {
    Path folder = Path.of(name).toAbsolutePath();
    if (!Files.isDirectory(folder)) {
      throw new IllegalArgumentException(
          folder + " is not a folder. Give the folder that `lockstep certs user` wrote.");
    }
    return folder;
  }
}
