package io.lockstep.spring.boot;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties that begin with {@code lockstep}. Their names match the environment variables of
 * the other clients, such as {@code LOCKSTEP_AUTH_TOKEN}.
 *
 * @param endpoints URLs of the nodes, such as https://n1.example:8400.
 * @param certs Folder that "lockstep certs user" wrote. With a token, ca.crt is enough.
 * @param authToken Token that authenticates the application.
 * @param timeout Time for one call with all its retries, from 100ms to 24h.
 * @param owner Name that others see as the holder of a lock. By default PID@HOST.
 * @param lockPrefix Beginning of the names of ShedLock's and Spring Integration's locks. Required
 *     with either of them, and may be empty.
 * @param lockTtl Time for which a lock of Spring Integration outlives a dead holder, from 1s to
 *     24h.
 * @param authTokenFile File with the token, if auth-token is not set. The client follows its
 *     changes.
 * @param reportJobs Whether to report the results and the cron schedules of ShedLock's jobs.
 * @param jobGrace Time after a due time in which a job may begin without being late, from 1s to 7d.
 */
@ConfigurationProperties(prefix = "lockstep", ignoreUnknownFields = false)
public record LockstepProperties(
    @DefaultValue List<String> endpoints,
    @Nullable String certs,
    @Nullable String authToken,
    @DefaultValue("10s") Duration timeout,
    @Nullable String owner,
    @DefaultValue("") String lockPrefix,
    @DefaultValue("15s") Duration lockTtl,
    @Nullable String authTokenFile,
    @DefaultValue("true") boolean reportJobs,
    @DefaultValue("10m") Duration jobGrace) {

  /** Spring binds the properties with this constructor. */
  @ConstructorBinding
  public LockstepProperties {}

  /** Creates properties with the default grace. */
  public LockstepProperties(
      List<String> endpoints,
      @Nullable String certs,
      @Nullable String authToken,
      Duration timeout,
      @Nullable String owner,
      String lockPrefix,
      Duration lockTtl,
      @Nullable String authTokenFile,
      boolean reportJobs) {
    this(
        endpoints,
        certs,
        authToken,
        timeout,
        owner,
        lockPrefix,
        lockTtl,
        authTokenFile,
        reportJobs,
        Duration.ofMinutes(10));
  }

  /** Creates properties with which the starter reports jobs. */
  public LockstepProperties(
      List<String> endpoints,
      @Nullable String certs,
      @Nullable String authToken,
      Duration timeout,
      @Nullable String owner,
      String lockPrefix,
      Duration lockTtl,
      @Nullable String authTokenFile) {
    this(endpoints, certs, authToken, timeout, owner, lockPrefix, lockTtl, authTokenFile, true);
  }

  /** Creates properties without a token file. */
  public LockstepProperties(
      List<String> endpoints,
      @Nullable String certs,
      @Nullable String authToken,
      Duration timeout,
      @Nullable String owner,
      String lockPrefix,
      Duration lockTtl) {
    this(endpoints, certs, authToken, timeout, owner, lockPrefix, lockTtl, null);
  }

  /** Omits the token. */
  @Override
  public String toString() {
    return "LockstepProperties" + endpoints;
  }
}
