package io.lockstep.spring.boot;

import static io.lockstep.spring.boot.InvalidPropertyException.naming;

import io.lockstep.client.Lockstep;
import io.lockstep.client.internal.Client;
import io.lockstep.client.internal.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates a client from the properties alone: Spring has already read the environment. */
final class ClientFactory {
  private ClientFactory() {}

  static Lockstep create(LockstepProperties properties, @Nullable LockstepTokenSupplier tokens) {
    Settings.Builder settings = Settings.builder().logging();
    naming("lockstep.endpoints", () -> settings.endpoints(properties.endpoints()).build(Map.of()));
    naming("lockstep.timeout", () -> settings.timeout(properties.timeout()));
    String owner = properties.owner();
    if (owner != null && !owner.isBlank()) {
      naming("lockstep.owner", () -> settings.owner(owner));
    }
    String certs = properties.certs();
    if (certs != null && !certs.isBlank()) {
      naming("lockstep.certs", () -> settings.certificates(folder(certs.strip())));
    }
    Settings complete = withToken(settings, properties, tokens);
    // Only the files in the folder are still unchecked.
    return naming("lockstep.certs", () -> new Client(complete));
  }

  private static Settings withToken(
      Settings.Builder settings,
      LockstepProperties properties,
      @Nullable LockstepTokenSupplier tokens) {
    String token = properties.authToken();
    String file = properties.authTokenFile();
    if (tokens != null) {
      return settings.tokenSupplier(tokens).build(Map.of());
    } else if (token != null && !token.isBlank()) {
      return naming("lockstep.auth-token", () -> settings.token(token).build(Map.of()));
    } else if (file != null && !file.isBlank()) {
      return naming(
          "lockstep.auth-token-file",
          () -> settings.tokenFile(Path.of(file.strip()).toAbsolutePath()).build(Map.of()));
    }
    return settings.build(Map.of());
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
