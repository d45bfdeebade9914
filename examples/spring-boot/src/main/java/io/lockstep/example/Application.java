package io.lockstep.example;

import io.lockstep.spring.integration.LockstepLockRegistry;
import java.util.UUID;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Start it several times: one instance writes each report, and one instance is the planner. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
public class Application {
  /** Starts an instance. */
  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @Bean
  LockRegistryLeaderInitiator plannerElection(LockstepLockRegistry locks) {
    String id = UUID.randomUUID().toString();
    return new LockRegistryLeaderInitiator(locks, new DefaultCandidate(id, "planner"));
  }
}
