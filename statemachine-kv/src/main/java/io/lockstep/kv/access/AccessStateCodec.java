package io.lockstep.kv.access;

import io.lockstep.kv.command.AccessCodec;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of the {@link AccessState} in snapshots. The version and the mode come first, with
 * {@link AccessTable#stoppedMillis} unless that is 0. Three lists follow: the roles by name, the
 * users by name, and the lease owners by lease id.
 */
public final class AccessStateCodec {
  private AccessStateCodec() {}

  public static void write(ItemWriter out, AccessState state) throws IOException {
    AccessTable table = state.table();
    ByteWriter head = out.begin().varint(table.version());
    AccessCodec.write(head, table.mode());
    if (table.stoppedMillis() > 0) {
      head.varint(table.stoppedMillis());
    }
    out.end();
    Fields.writeCount(out, table.roleCount());
    for (Role role : table.roles().values()) {
      AccessCodec.write(out.begin(), role);
      out.end();
    }
    Fields.writeCount(out, table.userCount());
    for (User user : table.users("").values()) {
      AccessCodec.write(out.begin(), user);
      out.end();
    }
    Fields.writeCount(out, state.leaseOwners().size());
    for (var owner : state.leaseOwners()) {
      ByteWriter item = out.begin();
      FieldCodec.write(item, owner.key());
      item.text(owner.value());
      out.end();
    }
  }

  public static AccessState read(ItemReader in) throws IOException {
    ByteReader head = in.next();
    long version = Fields.number(head);
    AuthMode mode = AccessCodec.readMode(head);
    AccessTable table = AccessTable.EMPTY;
    if (head.remaining() > 0) {
      table = table.afterStop(Fields.number(head));
      if (table.stoppedMillis() == 0) {
        throw new Malformed("a stop of cluster time has no length");
      }
    }
    head.end();
    @Nullable String last = null;
    long roles = Fields.readCount(in);
    for (long i = 0; i < roles; i++) {
      ByteReader item = in.next();
      Role role = AccessCodec.readRole(item);
      item.end();
      last = Fields.ascending(last, role.name());
      table = table.with(role, version);
    }
    last = null;
    long users = Fields.readCount(in);
    for (long i = 0; i < users; i++) {
      ByteReader item = in.next();
      User user = AccessCodec.readUser(item);
      item.end();
      last = Fields.ascending(last, user.name());
      table = table.with(user, version);
    }
    return readOwners(in, AccessState.EMPTY.with(table.with(mode, version)));
  }

  private static AccessState readOwners(ItemReader in, AccessState access) throws IOException {
    AccessState state = access;
    @Nullable LeaseId last = null;
    long count = Fields.readCount(in);
    for (long i = 0; i < count; i++) {
      ByteReader item = in.next();
      last = Fields.ascending(last, FieldCodec.leaseId(item));
      String user = FieldCodec.text(item);
      item.end();
      if (user.isEmpty()) {
        throw new Malformed("the owner of a lease has no name");
      }
      state = state.withOwner(last, user);
    }
    return state;
  }
}
