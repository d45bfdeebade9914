package io.lockstep.kv.random;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.IdLayout;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Sequence;
import io.lockstep.raft.bytes.Bytes;
import java.time.Instant;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Generates random commands for sequences, fences, worker ids, latches and periods. They use few
 * names, and valid and outdated blocks.
 */
final class IdGenerator {
  private final SplittableRandom random;
  private @Nullable IdsReserved block;
  private long claimed;
  private boolean eleventhLevel;

  /** The start of the last period that the cluster has chosen. It stands for the client's clock. */
  private long clockMillis;

  IdGenerator(SplittableRandom random) {
    this.random = random;
  }

  /** Remembers a block, a claim or a time, for later commands. */
  void learn(Result result) {
    if (result instanceof IdsReserved reserved && (block == null || random.nextInt(3) == 0)) {
      block = reserved;
    }
    if (result instanceof PeriodClaimed claim) {
      claimed = claim.token();
    }
    long due =
        switch (result) {
          case PeriodClaimed claim -> claim.dueMillis();
          case Failure.PeriodRunning running -> running.dueMillis();
          case Failure.PeriodDone done -> done.dueMillis();
          default -> 0;
        };
    clockMillis = Math.max(clockMillis, due);
  }

  /** Returns a claim whose period comes from the client's clock, or the bounds of a sequence. */
  Command ofTenthLevel(boolean invalid) {
    if (eleventhLevel && random.nextInt(4) == 0) {
      return ofEleventhLevel(invalid);
    }
    return random.nextInt(4) == 0 ? set(invalid) : claimOfInterval();
  }

  void addEleventhLevel() {
    eleventhLevel = true;
  }

  /** Returns a forced change of a sequence, or the request for a worker id with a layout. */
  private Command ofEleventhLevel(boolean invalid) {
    if (random.nextBoolean()) {
      SetSequence set = set(invalid);
      return new SetSequence(set.name(), Math.max(1, set.next()), set.max(), /* force= */ true);
    }
    Bytes pool = Bytes.utf8("pool-" + random.nextInt(2));
    IdLayout layout = new IdLayout(random.nextInt(-1, 1), /* counterBits= */ 12);
    long ttl = random.nextInt(1_000, 60_000);
    return new LeaseWorkerId(
        pool, /* bits= */ 1, ttl, random.nextLong(), /* wallMillis= */ 0, layout);
  }

  Command next(boolean invalid) {
    return switch (random.nextInt(13)) {
      case 7, 8 -> arrive(invalid);
      case 9, 10, 11 -> once(invalid);
      case 5, 6, 12 -> worker(invalid);
      case 0 -> new AdvanceFence(fence(invalid), token());
      case 1, 2 -> reserve(invalid);
      default -> take(invalid);
    };
  }

  private ReserveIds reserve(boolean invalid) {
    if (random.nextInt(20) == 0) {
      long count = Sequence.END - random.nextInt(3);
      return new ReserveIds(Bytes.utf8("ids-vast"), count, owner(), random.nextLong(1L << 60));
    }
    long stamps = random.nextBoolean() ? 0 : random.nextLong(1, 5_000);
    return new ReserveIds(name(invalid), random.nextInt(4) * 10L, owner(), stamps);
  }

  /** The values lie near the last block, so that requests reach the maximum. */
  private SetSequence set(boolean invalid) {
    long near = block == null ? 1 : Math.min(block.end(), Sequence.NO_MAX - 100);
    if (random.nextInt(3) == 0) {
      return new SetSequence(name(invalid), near + 1, near);
    }
    long next = random.nextBoolean() ? 0 : Math.max(1, near + random.nextInt(-20, 40));
    long max =
        switch (random.nextInt(3)) {
          case 0 -> 0;
          case 1 -> Sequence.NO_MAX;
          default -> Math.max(1, near + random.nextInt(-10, 60));
        };
    return new SetSequence(name(invalid), next, max);
  }

  private Command arrive(boolean invalid) {
    int number = random.nextInt(2);
    Bytes name = invalid ? name(true) : Bytes.utf8("latch-" + number);
    if (random.nextInt(6) == 0) {
      return new RemoveLatch(name);
    }
    int parties = random.nextInt(10) == 0 ? random.nextInt(1, 10_001) : 2 + number;
    return new ArriveLatch(name, parties, Bytes.utf8("w" + random.nextInt(5)));
  }

  private Command once(boolean invalid) {
    Bytes name = invalid ? name(true) : Bytes.utf8("once-" + random.nextInt(4) / 3);
    if (random.nextInt(12) == 0) {
      return new RemoveOnce(name);
    }
    if (claimed > 0 && random.nextInt(2) == 0) {
      return new FinishOnce(name, invalid ? random.nextInt(1_000) : claimed);
    }
    // Most claims name the same period and last long, so that many find their period finished.
    Bytes period = Bytes.utf8("p" + Math.max(0, random.nextInt(-5, 3)));
    long ttl =
        random.nextInt(10) == 0 ? random.nextLong(100_000_000) : random.nextInt(1_000, 60_000);
    return new ClaimOnce(name, period, ttl, random.nextLong());
  }

  /** The names are those of the other claims, which must neither keep it out nor be kept out. */
  private ClaimOnce claimOfInterval() {
    Bytes name = Bytes.utf8("once-" + random.nextInt(4) / 3);
    // The tolerated skew is a quarter of the short interval, and less of the long one.
    long length = random.nextBoolean() ? 20_000 : 160_000;
    long start = (clockMillis / length + random.nextInt(-1, 2)) * length;
    Bytes period = Bytes.utf8(Instant.ofEpochMilli(start).toString());
    return new ClaimOnce(name, period, random.nextInt(1_000, 60_000), random.nextLong(), 0, length);
  }

  private Command worker(boolean invalid) {
    int number = random.nextInt(2);
    int bits = random.nextInt(8) == 0 ? random.nextInt(1, 17) : 1;
    Bytes pool = invalid ? name(true) : Bytes.utf8("pool-" + number);
    if (random.nextInt(8) == 0) {
      return new RemovePool(pool);
    }
    long ttl =
        random.nextInt(10) == 0 ? random.nextLong(100_000_000) : random.nextInt(1_000, 9_000);
    return new LeaseWorkerId(pool, bits, ttl, random.nextLong(), random.nextLong(1L << 20));
  }

  private TakeIds take(boolean invalid) {
    boolean stamped = random.nextBoolean();
    long count = random.nextInt(4) == 0 ? random.nextLong(1, 1_000_001) : random.nextInt(1, 12);
    IdsReserved reserved = block;
    Bytes name = random.nextInt(15) == 0 ? Bytes.utf8("ids-vast") : name(invalid);
    if (reserved == null || random.nextInt(4) == 0) {
      return new TakeIds(name, count, stamped);
    }
    long first = Math.max(0, Math.min(reserved.first() + random.nextInt(-3, 8), Sequence.END));
    long stamp = Math.max(0, Math.min(reserved.stampFirst() + random.nextInt(-3, 8), Sequence.END));
    return new TakeIds(name, count, stamped, reserved.since(), first, stamped ? stamp : 0);
  }

  private long owner() {
    return 1L + random.nextInt(3);
  }

  private Bytes name(boolean invalid) {
    return invalid
        ? Bytes.wrap(new byte[random.nextBoolean() ? 0 : random.nextInt(1_024, 1_027)])
        : Bytes.utf8("ids-" + random.nextInt(2));
  }

  /** The same names as in {@link TxnGenerator}. */
  private Bytes fence(boolean invalid) {
    return invalid ? name(true) : Bytes.utf8("fence-" + random.nextInt(2));
  }

  static long tokenOf(SplittableRandom random) {
    return random.nextInt(1, random.nextInt(2, 500));
  }

  private long token() {
    return tokenOf(random);
  }
}
