package io.lockstep.client.internal;

import io.lockstep.client.Election;
import io.lockstep.client.Json;
import io.lockstep.client.Leadership;
import io.lockstep.client.LockstepException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;

/** An election with the settings of this client's candidate. */
record Candidate(GrantClient grants, GrantRequest request) implements Election {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  @Override
  public Election ttl(Duration ttl) {
    return new Candidate(grants, request.withTtl(ttl));
  }

  @Override
  public Election value(String value) {
    return new Candidate(grants, request.with("value", value));
  }

  @Override
  public Election priority(int priority) {
    return new Candidate(grants, request.with("priority", priority));
  }

  @Override
  public Optional<Leader> leader() {
    try {
      Json leader = grants.api.call(Request.get(request.path())).json();
      byte[] binary = Base64.getDecoder().decode(leader.text("value_base64", ""));
      String value = leader.text("value", new String(binary, StandardCharsets.UTF_8));
      return Optional.of(new Leader(leader.text("owner", ""), value, leader.number("token")));
    } catch (LockstepException e) {
      if (e.code().equals("election-vacant")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public Optional<Leadership> tryCampaign() {
    return grants.tryAcquire(request).map(acquired -> new HeldLeadership(grants, acquired));
  }

  @Override
  public HeldLeadership campaign(Duration wait) throws InterruptedException {
    return new HeldLeadership(grants, grants.acquire(request, wait));
  }

  @Override
  public void run(Task task) throws InterruptedException {
    boolean finished = false;
    while (!finished) {
      finished = LeaderTask.run(task, awaitElection());
    }
  }

  private HeldLeadership awaitElection() throws InterruptedException {
    for (boolean logged = false; ; logged = true) {
      try {
        return campaign(GrantClient.FOREVER);
      } catch (LockstepException e) {
        if (!Failures.isTemporary(e)) {
          throw e;
        }
        if (!logged) {
          grants.api.log.warn(request.subject() + " is not available yet. " + e.getMessage());
        }
        grants.api.pause(RETRY_PAUSE);
      }
    }
  }
}
