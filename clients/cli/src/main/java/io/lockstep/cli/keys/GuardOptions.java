package io.lockstep.cli.keys;

import io.lockstep.cli.common.CommandException;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Condition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that let a write fail when the grant of its caller has ended. */
final class GuardOptions {
  @Option(
      names = "--if-lock",
      paramLabel = "NAME:TOKEN",
      converter = Converter.class,
      description =
          "Write only if this lock is held under this fencing token. Inside 'lockstep lock',"
              + " give \"$LOCKSTEP_LOCK_NAME:$LOCKSTEP_LOCK_TOKEN\". If the lock is not held"
              + " under it, the exit status is 76.")
  List<NamedToken> locks = new ArrayList<>();

  @Option(
      names = "--if-leader",
      paramLabel = "NAME:TOKEN",
      converter = Converter.class,
      description = "Write only if the leader of this election has this fencing token.")
  List<NamedToken> elections = new ArrayList<>();

  @Option(
      names = "--if-permit",
      paramLabel = "NAME:TOKEN",
      converter = Converter.class,
      description = "Write only if a holder of this semaphore has this fencing token.")
  List<NamedToken> semaphores = new ArrayList<>();

  @Option(
      names = "--if-claim",
      paramLabel = "NAME:TOKEN",
      converter = Converter.class,
      description = "Write only if this claim of 'lockstep once' is held under this fencing token.")
  List<NamedToken> claims = new ArrayList<>();

  @Option(
      names = "--if-shard",
      paramLabel = "NAME:TOKEN",
      converter = Converter.class,
      description =
          "Write only if this shard, such as orders/7, is owned under this fencing token.")
  List<NamedToken> shards = new ArrayList<>();

  record NamedToken(String name, long token) {}

  /** Reads {@code NAME:TOKEN}. The name can have colons of its own. */
  static final class Converter implements ITypeConverter<NamedToken> {
    @Override
    public NamedToken convert(String text) {
      int colon = text.lastIndexOf(':');
      String token = text.substring(colon + 1).strip();
      if (colon < 1 || !token.matches("[0-9]{1,16}")) {
        throw new TypeConversionException(
            "'"
                + text
                + "' is not NAME:TOKEN: give the name and the fencing token, as in backup:47");
      }
      return new NamedToken(text.substring(0, colon), Long.parseLong(token));
    }
  }

  ApiRequest addTo(ApiRequest request) {
    return request.conditions(conditions(null));
  }

  /** The guards, and {@code ifRevision} if the revision is not null. */
  Condition[] conditions(@Nullable Long revision) {
    List<Condition> all = new ArrayList<>();
    locks.forEach(guard -> all.add(Condition.ifLock(guard.name(), guard.token())));
    elections.forEach(guard -> all.add(Condition.ifLeader(guard.name(), guard.token())));
    semaphores.forEach(guard -> all.add(Condition.ifPermit(guard.name(), guard.token())));
    claims.forEach(guard -> all.add(Condition.ifClaim(guard.name(), guard.token())));
    shards.forEach(guard -> all.add(ifShard(guard)));
    if (revision != null) {
      all.add(Condition.ifRevision(revision));
    }
    return all.toArray(new Condition[0]);
  }

  private static Condition ifShard(NamedToken guard) {
    int slash = guard.name().lastIndexOf('/');
    String number = guard.name().substring(slash + 1);
    if (slash < 1 || !number.matches("[0-9]{1,9}")) {
      throw CommandException.usage(
          "--if-shard has the name '"
              + guard.name()
              + "': give GROUP/NUMBER:TOKEN, as in orders/7:47");
    }
    return Condition.ifShard(
        guard.name().substring(0, slash), Integer.parseInt(number), guard.token());
  }
}
