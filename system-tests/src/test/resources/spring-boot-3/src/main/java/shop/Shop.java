package shop;

import io.lockstep.shedlock.JobLocks;
import io.lockstep.spring.integration.LockstepLockRegistry6;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Uses each bean of the starter, and prints the results. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
public class Shop {
  @Autowired HealthEndpoint health;

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @Bean
  ApplicationRunner ship(LockstepLockRegistry6 locks) {
    return arguments ->
        locks.executeLocked(
            "order",
            () -> {
              locks.renewLock("order");
              System.out.println("shipped under " + locks.grant("order").name());
            });
  }

  @Bean
  LockRegistryLeaderInitiator election(LockRegistry locks) {
    LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(locks);
    initiator.setHeartBeatMillis(100);
    initiator.setPublishFailedEvents(true);
    return initiator;
  }

  @EventListener
  void print(AbstractLeaderEvent event) {
    System.out.println(event.getClass().getSimpleName());
  }

  @Scheduled(fixedDelay = 3_600_000)
  @SchedulerLock(name = "report")
  public void report() {
    System.out.println("report with token " + JobLocks.token("report"));
  }

  @Scheduled(fixedDelay = 200)
  public void printHealth() {
    System.out.println("health " + health.health().getStatus());
  }
}
