package io.lockstep.frontend.audit;

import io.lockstep.frontend.request.AccessProblems;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.Verb;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The objects that an audit line lists. The limits leave room for every key that a transaction
 * writes, so that a client cannot hide a write among other objects.
 */
public final class AuditObjects {
  /** Each step of a transaction can change a key and a lease. */
  private static final int CHANGED_MAX = 2 * Transaction.OPERATIONS_MAX;

  private static final int READ_MAX = 20;

  /** Keeps the lines of refused requests short, because every client can cause them. */
  private static final int REFUSED_MAX = 20;

  private final Set<Need> changed = new LinkedHashSet<>();
  private final Set<Need> read = new LinkedHashSet<>();
  private int omitted;

  /** The objects of the conditions, and of the steps that ran. */
  public static AuditObjects ofExecuted(Command.Txn txn, TxnDone done) {
    AuditObjects objects = new AuditObjects();
    Needs.of(new Command.Txn(executed(txn.transaction(), done), txn.guards()), objects::add);
    return objects;
  }

  private static Transaction executed(Transaction transaction, TxnDone done) {
    List<Operation> branch = done.then() ? transaction.then() : transaction.otherwise();
    List<Operation> steps = new ArrayList<>(branch == null ? List.of() : branch);
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Operation.Nested(Transaction nested)
          && done.results().get(i) instanceof TxnDone result) {
        steps.set(i, new Operation.Nested(executed(nested, result)));
      }
    }
    return new Transaction(transaction.conditions(), steps, null);
  }

  public void add(Need need) {
    boolean reads = reads(need);
    Set<Need> objects = reads ? read : changed;
    if (objects.size() < (reads ? READ_MAX : CHANGED_MAX)) {
      objects.add(need);
    } else if (!objects.contains(need)) {
      omitted++;
    }
  }

  private static boolean reads(Need need) {
    return switch (need) {
      case Need.OnName on -> on.verb() == Verb.READ;
      case Need.OnRange on -> on.verb() == Verb.READ && on.on() != ObjectKind.BACKUP;
      case Need.OnLease on -> on.verb() == Verb.READ;
      case Need.OnlyNodes _ -> false;
    };
  }

  /** Whether the request changes an object, or takes a backup. */
  public boolean hasChange() {
    return !changed.isEmpty();
  }

  /** Writes the changed objects, and then the others. */
  public void write(JsonWriter json) {
    write(json, new LinkedHashSet<>(), CHANGED_MAX + READ_MAX);
  }

  /** Writes the first objects of a refused request, beginning with {@code lacking}. */
  public void writeRefused(JsonWriter json, @Nullable Need lacking) {
    write(json, new LinkedHashSet<>(lacking == null ? List.of() : List.of(lacking)), REFUSED_MAX);
  }

  private void write(JsonWriter json, Set<Need> all, int max) {
    all.addAll(changed);
    all.addAll(read);
    json.name("objects").beginArray();
    all.stream().limit(max).forEach(need -> AccessProblems.write(json, need));
    json.endArray();
    int more = omitted + Math.max(0, all.size() - max);
    if (more > 0) {
      json.field("more_objects", more);
    }
  }
}
