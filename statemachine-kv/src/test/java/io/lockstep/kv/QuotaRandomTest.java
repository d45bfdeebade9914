package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.EntryApplier;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.apply.Usage;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.model.ModelQuotas;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/**
 * Applies each random request twice: with the quotas, and to the same state without them. Full
 * scans of the second result tell whether a quota must refuse the request.
 */
class QuotaRandomTest {
  private static final List<String> USERS = List.of("ann", "bob");
  private static final List<QuotaSubject> SUBJECTS =
      Stream.concat(
              Stream.of("a", "a/", "a/0", "a/b/", "b", "c", "c1")
                  .map(text -> QuotaSubject.prefix(Bytes.utf8(text))),
              Stream.of("ann", "bob", "nobody", "anonymous").map(QuotaSubject::user))
          .toList();
  private static final EntryApplier APPLIER = new EntryApplier(new SafetyRules());

  private final Map<QuotaLimit, Integer> refusals = new EnumMap<>(QuotaLimit.class);

  @Test
  @InGroup(Group.SIMULATION)
  void quotasRefuseExactlyTheRequestsThatGrowAboveALimit() throws IOException {
    for (long seed = 1; seed <= 8; seed++) {
      new Run(seed, Profile.CLIENTS).play();
    }
    new Run(1, Profile.CLIENTS.withShards()).play();
    for (QuotaLimit limit :
        List.of(QuotaLimit.KEYS, QuotaLimit.BYTES, QuotaLimit.LEASES, QuotaLimit.LOCKS)) {
      assertTrue(refusals.getOrDefault(limit, 0) >= 20, refusals::toString);
    }
  }

  private final class Run {
    private final long seed;
    private final SplittableRandom random;
    private final CommandGenerator generator;
    private final ModelQuotas model = new ModelQuotas();
    private final Map<TicketId, String> ticketUsers = new HashMap<>();
    private State state = State.EMPTY;
    private long now;

    Run(long seed, Profile profile) {
      this.seed = seed;
      random = new SplittableRandom(~seed);
      generator =
          new CommandGenerator(seed, profile).withHandOvers().withTenthLevel().withAllGuards();
    }

    void play() throws IOException {
      administer(new Command.RaiseLevel(Level.NEWEST));
      USERS.forEach(user ->
          administer(new Command.ChangeAccess(0, new AccessChange.PutUser(user, List.of(), null))));
      for (int i = 1; i <= 2_000; i++) {
        now += generator.pauseMillis();
        if (random.nextInt(15) == 0) {
          Quota quota = quota();
          assertEquals(
              model.set(quota, Set.copyOf(USERS)), administer(new Command.SetQuota(quota)));
        } else {
          check(request());
        }
        if (i % 100 == 0) {
          compareUsage();
          state = KvSnapshot.read(Chunks.source(Chunks.of(new KvSnapshot(state))));
          compareUsage();
        }
      }
    }

    private Result administer(Command command) {
      EntryApplier.Step step =
          APPLIER.apply(state, entryOf(new Request(Principal.NODES, null, command)));
      state = step.state();
      return step.applied().result();
    }

    private Entry entryOf(Request request) {
      return new Entry(
          state.appliedIndex() + 1, 1, now, EntryKind.COMMAND, RequestCodec.encode(request));
    }

    /** Sets no limit on stored answers: it removes answers, which a run without it would replay. */
    private Quota quota() {
      QuotaSubject subject = SUBJECTS.get(random.nextInt(SUBJECTS.size()));
      SortedMap<QuotaLimit, Long> limits = new TreeMap<>();
      for (QuotaLimit limit : QuotaLimit.of(subject.kind())) {
        if (limit != QuotaLimit.STORED_ANSWERS
            && limit.level() == Level.THIRD
            && random.nextBoolean()) {
          limits.put(
              limit, random.nextLong(limit.valueMin(), limit == QuotaLimit.BYTES ? 3_000 : 9));
        }
      }
      return new Quota(subject, limits);
    }

    private Request request() {
      Request request = generator.next();
      RequestKey key = request.key();
      String user = USERS.get((key == null ? random.nextInt(2) : key.scope().hashCode()) & 1);
      if (request.command() instanceof Command.LockAcquire acquire) {
        ticketUsers.put(new TicketId(state.appliedIndex() + 1, acquire.nonce()), user);
      }
      return new Request(
          user,
          key == null ? null : new RequestKey(user, key.text(), key.fingerprint()),
          request.command());
    }

    private void check(Request request) {
      Entry entry = entryOf(request);
      // A malformed command lets leases expire, but unlike an empty entry it assigns no shards.
      State idle =
          APPLIER
              .apply(state, new Entry(entry.index(), 1, now, EntryKind.COMMAND, Bytes.EMPTY))
              .state();
      EntryApplier.Step free = APPLIER.apply(withoutQuotas(state), entry);
      EntryApplier.Step step = APPLIER.apply(state, entry);
      Failure refusal = model.refusal(scanOf(idle), scanOf(free.state()));
      Supplier<String> where = () -> "seed " + seed + ", entry " + entry.index() + ": " + request;
      if (refusal instanceof Failure.QuotaReached reached) {
        refusals.merge(reached.limit(), 1, Integer::sum);
        assertEquals(reached, step.applied().result(), where);
        assertEquals(digestsExceptAnswers(idle), digestsExceptAnswers(step.state()), where);
      } else {
        assertEquals(free.applied(), step.applied(), where);
        assertEquals(free.state().digest(), withoutQuotas(step.state()).digest(), where);
      }
      state = step.state();
      generator.learn(step.applied());
      generator.observe(step.state().shards());
      ticketUsers.keySet().removeIf(ticket -> state.tickets().lockOf(ticket) == null);
    }

    private void compareUsage() {
      for (QuotaSubject subject : SUBJECTS) {
        for (QuotaLimit limit : QuotaLimit.of(subject.kind())) {
          assertEquals(
              scanOf(state).count(subject, limit),
              new Usage(state).of(subject, limit),
              subject + " " + limit);
        }
      }
    }

    private ModelQuotas.Counter scanOf(State of) {
      return (subject, limit) -> {
        String user = subject.name().utf8();
        return switch (limit) {
          case KEYS -> sum(of.keys(), key -> key.key().startsWith(subject.name()) ? 1 : 0);
          case BYTES ->
              sum(of.keys(), key -> key.key().startsWith(subject.name()) ? key.weightBytes() : 0);
          case LEASES -> sum(of.access().leaseOwners(), owner -> owner.equals(user) ? 1 : 0);
          case LOCKS ->
              ticketUsers.entrySet().stream()
                  .filter(ticket -> ticket.getValue().equals(user))
                  .mapToLong(ticket -> of.tickets().locksOf(ticket.getKey()).size())
                  .sum();
          case STORED_ANSWERS ->
              Stream.generate(of.requests().cursor()::nextValue)
                  .takeWhile(Objects::nonNull)
                  .filter(answer -> answer.key().scope().equals(user))
                  .count();
          case WATCHES, REQUESTS_PER_SECOND, HISTORY_BYTES, OBJECT_BYTES, OPEN_REQUESTS -> 0;
        };
      };
    }
  }

  private static <V> long sum(MapEntries<?, V> map, ToLongFunction<V> size) {
    return StreamSupport.stream(map.values().spliterator(), false).mapToLong(size).sum();
  }

  private static State withoutQuotas(State state) {
    return state.with(state.access().with(QuotaTable.EMPTY));
  }

  private static List<Long> digestsExceptAnswers(State state) {
    return List.of(
        state.log().digest(),
        state.keys().digest(),
        state.leases().digest(),
        state.locks().digest(),
        state.tickets().digest(),
        state.workers().digest(),
        state.latchesAndPeriods().digest(),
        state.shards().groups().digest(),
        state.access().digest());
  }
}
