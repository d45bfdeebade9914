package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.CommandTraits.Effect;
import io.lockstep.kv.command.GrantChange;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.QuotaExemption;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that requests and results are encoded as in each release, because a cluster may have
 * members of several versions. Each line of the resource files has a type and the bytes that a
 * release wrote for it. The files of later releases have only the types and variants that they
 * added.
 */
class ReleasedBytesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "requests.txt",
        "second-requests.txt",
        "third-requests.txt",
        "fourth-requests.txt",
        "fifth-requests.txt",
        "sixth-requests.txt",
        "seventh-requests.txt",
        "eighth-requests.txt",
        "ninth-requests.txt",
        "tenth-requests.txt"
      })
  void requestsKeepTheirBytes(String file) throws IOException {
    check(file, bytes -> RequestCodec.encode(RequestCodec.decode(bytes)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "results.txt",
        "second-results.txt",
        "third-results.txt",
        "fourth-results.txt",
        "fifth-results.txt",
        "sixth-results.txt",
        "eighth-results.txt",
        "tenth-results.txt"
      })
  void resultsKeepTheirBytes(String file) throws IOException {
    check(file, bytes -> ResultCodec.encode(ResultCodec.decode(bytes)));
  }

  /** Each line has a file of released requests, and the row that one of its requests had. */
  @Test
  void releasedRequestsKeepTheirTraits() throws IOException {
    List<String> recorded = lines("traits.txt");
    Set<String> rows = new TreeSet<>();
    for (String file : recorded.stream().map(row -> row.split(" ", -1)[0]).distinct().toList()) {
      for (String line : lines(file)) {
        Bytes bytes = Bytes.wrap(HexFormat.of().parseHex(line.substring(line.indexOf(' ') + 1)));
        rows.add(file + " " + rowOf(RequestCodec.decode(bytes).command()));
      }
    }
    assertEquals(String.join("\n", recorded), String.join("\n", rows));
  }

  private static String rowOf(Command command) {
    CommandTraits traits = CommandTraits.of(command);
    return "%s format=%d level=%d %s %s owned=%b %s parts=%b"
        .formatted(
            command.getClass().getSimpleName(),
            traits.format(),
            traits.level(),
            traits.level() >= Level.TENTH ? traits.effect() : releasedEffectOf(command),
            traits.enforcement(),
            // The owner of a grant counts only from level 11 on.
            traits.owned() != null && !(traits.owned() instanceof GrantChange),
            traits.budget().getClass().getSimpleName(),
            traits.allowsParts());
  }

  /** The effects {@code CHANGES} and {@code CONFIGURES} must act as those before level 10 did. */
  private static Effect releasedEffectOf(Command command) {
    Effect effect = CommandTraits.of(command).effect();
    if (effect == Effect.CONFIGURES
        && CommandTraits.of(command).grows()
        && QuotaExemption.of(command, Level.NINTH) == QuotaExemption.NONE) {
      return Effect.GROWS;
    }
    boolean exempt = QuotaExemption.of(command, Level.EIGHTH) == QuotaExemption.SERVICE;
    return effect == Effect.CHANGES && exempt ? Effect.ADMINISTERS : effect;
  }

  /**
   * If this fails for a new command: members of the first release stop when they find it in the
   * log. Propose it only at a later level, and add its name here.
   */
  @Test
  void commandsOfLaterReleasesAreListed() throws IOException {
    assertEquals(
        Set.of(
            "ChangeAccess",
            "EtcdCompact",
            "RaiseLevel",
            "RaiseRevision",
            "ReleaseAfter",
            "RenewWithTtl",
            "SetLeaderZone",
            "Revert",
            "Undo",
            "SetQuota",
            "SetSequence",
            "JoinGroup",
            "ReleaseShards",
            "ResizeGroup",
            "ClaimBackup",
            "OpenSession",
            "ResumeSession",
            "CloseSession",
            "WriteTree",
            "RemoveSession",
            "RevertNodes",
            "ImportNodes",
            "EditNodes",
            "AddPart",
            "BreakDeadlock",
            "ForgetJob",
            "PauseJob",
            "FailStart",
            "ReopenPeriod",
            "ReportBackup",
            "RetireBackups",
            "RemoveWorker",
            "GiveBackShards",
            "DrainWorkers",
            "DeleteGroup"),
        typesOfLaterReleases("requests.txt", Command.class));
  }

  /**
   * If this fails for a new result: members of the first release cannot read it. Return it only at
   * a later level, and add its name here.
   */
  @Test
  void resultsOfLaterReleasesAreListed() throws IOException {
    assertEquals(
        Set.of(
            "AccessChanged",
            "BackupPeriod",
            "Connected",
            "Written",
            "Removed",
            "Imported",
            "ImportRefused",
            "Edited",
            "EditRefused",
            "Deadlock",
            "NotDue",
            "PartAdded",
            "SessionRefused",
            "TooManySchedules",
            "AccessHasChanged",
            "AccessNameNotFound",
            "Forbidden",
            "GrantForgotten",
            "KeysChanged",
            "LayoutDiffers",
            "LevelTooLow",
            "NoLeaseToKeep",
            "QuotaNotFound",
            "QuotaReached",
            "RequestSuperseded",
            "ReservedName",
            "OutOfBounds",
            "SeparateLease",
            "SequenceBound",
            "SequenceSet",
            "SequenceWaiting",
            "RevertOutOfHistory",
            "RevertTooLarge",
            "Reverted",
            "TooManyAccessNames",
            "TooManyQuotas",
            "TooMuchWork",
            "ExpiryBacklog",
            "GroupJoined",
            "ShardsReleased",
            "ShardsGivenBack",
            "WorkersDrained",
            "WorkerRemoved",
            "GroupNotFound",
            "WorkerNotFound",
            "CountDiffers",
            "WorkerExists",
            "TooManyWorkers",
            "TooManyGroups",
            "ShardNotMoving"),
        typesOfLaterReleases("results.txt", Result.class));
  }

  private static void check(String file, UnaryOperator<Bytes> reencode) throws IOException {
    for (String line : lines(file)) {
      String hex = line.substring(line.indexOf(' ') + 1);
      Bytes bytes = Bytes.wrap(HexFormat.of().parseHex(hex));
      assertEquals(hex, HexFormat.of().formatHex(reencode.apply(bytes).toArray()), line);
    }
  }

  private static Set<String> typesOfLaterReleases(String file, Class<?> type) throws IOException {
    Set<String> types = new TreeSet<>();
    addSubtypes(type, types);
    for (String line : lines(file)) {
      types.remove(line.substring(0, line.indexOf(' ')));
    }
    return types;
  }

  private static void addSubtypes(Class<?> type, Set<String> types) {
    if (type.isSealed()) {
      for (Class<?> subtype : type.getPermittedSubclasses()) {
        addSubtypes(subtype, types);
      }
    } else {
      types.add(type.getSimpleName());
    }
  }

  private static List<String> lines(String file) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(
            ReleasedBytesTest.class.getResourceAsStream("/released/" + file), file)) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
    }
  }
}
