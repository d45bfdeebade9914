package io.lockstep.client.internal;

import io.lockstep.client.Candidacy;
import io.lockstep.client.Election;
import io.lockstep.client.Json;
import io.lockstep.client.LeaderObserver;
import io.lockstep.client.Leadership;
import io.lockstep.client.LockstepException;
import io.lockstep.client.UnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** An election with the settings of this client's candidate. */
record Candidate(GrantClient grants, WatchClient watches, GrantRequest request)
    implements Election {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  @Override
  public Election ttl(Duration ttl) {
    return new Candidate(grants, watches, request.withTtl(ttl));
  }

  @Override
  public Election whileHolding(String leaseId, long token) {
    return new Candidate(
        grants, watches, request.withIntent(intent -> intent.whileHolding(leaseId, token)));
  }

  @Override
  public Election value(String value) {
    return new Candidate(grants, watches, request.with("value", value));
  }

  @Override
  public Election priority(int priority) {
    return new Candidate(grants, watches, request.with("priority", priority));
  }

  @Override
  public Optional<Leader> leader() {
    try {
      return Optional.of(leaderOf(grants.api.call(Request.get(request.path())).json()));
    } catch (LockstepException e) {
      if (e.code().equals("election-vacant")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Reads the leader from the state or from an event of an election. */
  static Leader leaderOf(Json json) {
    byte[] binary = Base64.getDecoder().decode(json.text("value_base64", ""));
    String value = json.text("value", new String(binary, StandardCharsets.UTF_8));
    return new Leader(json.text("owner", ""), value, json.number("token"));
  }

  @Override
  public LeaderObserver observe(Consumer<Optional<Leader>> listener) throws InterruptedException {
    return watches.observe(request.names().get(0), Objects.requireNonNull(listener, "listener"));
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
      finished = lead(task, awaitElection());
    }
  }

  @Override
  public Candidacy start(Candidacy.Listener listener) {
    return CandidacyThread.start(this, Objects.requireNonNull(listener, "listener"));
  }

  /** Runs the task to its end and resigns. Returns false if the leadership failed first. */
  private boolean lead(Task task, HeldLeadership leadership) throws InterruptedException {
    GuardedTask<Boolean> run;
    try {
      run =
          GuardedTask.run(
              "leader",
              leadership,
              () -> {
                task.lead(leadership);
                return true;
              });
    } catch (UnavailableException noThread) {
      grants.api.log.warn(request.subject() + " cannot begin. " + noThread.getMessage());
      grants.api.pause(RETRY_PAUSE);
      return false;
    }
    // The task can fail before a renewal shows the loss. The resignation then shows it.
    if (run.wasDoubted() || (run.failure() != null && leadership.timer.wasDoubted())) {
      return false;
    }
    return Objects.requireNonNull(run.result());
  }

  /** Campaigns without a limit, also during an outage. */
  HeldLeadership awaitElection() throws InterruptedException {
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
