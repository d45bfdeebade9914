package io.lockstep.spring.boot;

import io.lockstep.client.Lockstep;
import io.lockstep.client.Schedule;
import io.lockstep.shedlock.LockstepLockProvider;
import io.lockstep.spring.integration.LockstepLockRegistry;
import io.lockstep.spring.integration.LockstepLockRegistry6;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.ZoneOffset;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Creates the client, and a bean for each of ShedLock, Spring Integration, Actuator and Micrometer
 * that the application has. The application's own beans replace them.
 */
@AutoConfiguration
@EnableConfigurationProperties(LockstepProperties.class)
@Import(ShutdownOrder.class)
public final class LockstepAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  Lockstep lockstep(LockstepProperties properties, ObjectProvider<LockstepTokenSupplier> tokens) {
    return ClientFactory.create(properties, tokens.getIfAvailable());
  }

  /**
   * No default is safe. A common one lets two applications skip each other's jobs, and one from the
   * application's name would give two versions of an application different locks.
   */
  private static String lockPrefix(Environment environment) {
    return Binder.get(environment)
        .bind("lockstep.lock-prefix", String.class)
        .orElseThrow(() ->
            InvalidPropertyException.missing(
                "lockstep.lock-prefix",
                "Give each application its own, such as shop/, so that it shares no lock by"
                    + " accident. If the application already runs without one, keep its locks"
                    + " with an empty value: lockstep.lock-prefix="));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  @Import(LockedMethods.class)
  static class ShedLockConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    LockstepLockProvider lockstepLockProvider(
        Lockstep client,
        LockstepProperties properties,
        Environment environment,
        LockedMethods methods) {
      LockstepLockProvider provider = new LockstepLockProvider(client, lockPrefix(environment));
      Duration grace = properties.jobGrace();
      // A wrong grace stops the start, and not the first job.
      InvalidPropertyException.naming(
          "lockstep.job-grace", () -> Schedule.cron("@daily", ZoneOffset.UTC).grace(grace));
      return properties.reportJobs()
          ? provider.withSchedules(lock -> methods.scheduleOf(lock).map(one -> one.grace(grace)))
          : provider.withoutSchedules();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(DistributedLock.class)
  static class IntegrationConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    LockstepLockRegistry lockstepLockRegistry(
        Lockstep client, LockstepProperties properties, Environment environment) {
      String prefix = lockPrefix(environment);
      return InvalidPropertyException.naming(
          "lockstep.lock-ttl",
          () -> new LockstepLockRegistry(client, prefix, properties.lockTtl()));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  @ConditionalOnMissingClass("org.springframework.integration.support.locks.DistributedLock")
  static class Integration6Configuration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    LockstepLockRegistry6 lockstepLockRegistry(
        Lockstep client, LockstepProperties properties, Environment environment) {
      String prefix = lockPrefix(environment);
      return InvalidPropertyException.naming(
          "lockstep.lock-ttl",
          () -> new LockstepLockRegistry6(client, prefix, properties.lockTtl()));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class HealthConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("lockstep")
    @ConditionalOnMissingBean(name = {"lockstepHealthIndicator", "lockstepHealthContributor"})
    HealthIndicator lockstepHealthIndicator(Lockstep client) {
      HealthCheck check = new HealthCheck(client);
      return () -> {
        HealthCheck.Result result = check.run();
        return Health.status(result.status()).withDetails(result.details()).build();
      };
    }
  }

  /** Spring Boot 3 has the same types in other packages. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  static class Boot3HealthConfiguration {
    @Bean
    @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator(
        "lockstep")
    @ConditionalOnMissingBean(name = {"lockstepHealthIndicator", "lockstepHealthContributor"})
    org.springframework.boot.actuate.health.HealthIndicator lockstepHealthIndicator(
        Lockstep client) {
      HealthCheck check = new HealthCheck(client);
      return () -> {
        HealthCheck.Result result = check.run();
        return org.springframework.boot.actuate.health.Health.status(result.status())
            .withDetails(result.details())
            .build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class MetricsConfiguration {
    @Bean
    @ConditionalOnMissingBean(value = LockstepMetrics.class, name = "lockstepMetrics")
    LockstepMetrics lockstepMetrics(Lockstep client) {
      return new LockstepMetrics(client);
    }
  }
}
