package io.lockstep.linearizability;

import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Cell;
import io.lockstep.linearizability.VersionedModel.Response;
import org.jspecify.annotations.Nullable;

/**
 * One key with put, get and delete. Each write has a condition on the present value. Revisions come
 * from the whole store, so for a write whose response was lost only a lower bound of its revision
 * is known, until a read returns the revision.
 */
public final class VersionedModel implements Model<Cell, Call, Response> {
  /** A call for one key. */
  public sealed interface Call {
    String key();

    record Get(String key) implements Call {}

    record Put(String key, String value, Condition condition) implements Call {}

    record Delete(String key, Condition condition) implements Call {}
  }

  /** The condition of a write. */
  public sealed interface Condition {
    record Always() implements Condition {}

    record Absent() implements Condition {}

    record Present() implements Condition {}

    record RevisionIs(long revision) implements Condition {}
  }

  /** The response to a call. */
  public sealed interface Response {
    /** A put took place at {@code revision}. */
    record Written(long revision) implements Response {}

    /** The key was deleted at {@code revision}. */
    record Deleted(long revision) implements Response {}

    record Found(String value, long revision, long version) implements Response {}

    /** The key does not exist. */
    record Missing() implements Response {}

    /**
     * The condition was false.
     *
     * @param current the revision of the key, 0 if it does not exist, -1 if the response does not
     *     contain it
     */
    record Refused(long current) implements Response {}
  }

  /**
   * The state of the key.
   *
   * @param value null if the key does not exist
   * @param revision of the last write; 0 if unknown
   * @param floor a lower bound of the revision of the last write
   * @param version the number of puts since the key last did not exist
   */
  public record Cell(@Nullable String value, long revision, long floor, long version) {
    boolean couldHave(long other) {
      return revision == 0 ? other > floor : other == revision;
    }

    Cell at(long known) {
      return new Cell(value, known, known, version);
    }

    long after() {
      return Math.max(revision, floor);
    }
  }

  private enum Holds {
    YES,
    NO,
    MAYBE
  }

  @Override
  public Cell initial() {
    return new Cell(null, 0, 0, 0);
  }

  @Override
  public @Nullable Cell step(Cell cell, Call call, @Nullable Response response) {
    if (call instanceof Call.Put put) {
      return write(cell, put.value(), put.condition(), response);
    } else if (call instanceof Call.Delete delete) {
      return write(cell, null, delete.condition(), response);
    }
    return get(cell, response);
  }

  @Override
  public boolean isReadOnly(Call call, Response response) {
    return !(response instanceof Response.Written || response instanceof Response.Deleted);
  }

  private static @Nullable Cell get(Cell cell, @Nullable Response response) {
    if (response instanceof Response.Found found) {
      boolean fits =
          found.value().equals(cell.value)
              && found.version() == cell.version
              && cell.couldHave(found.revision());
      return fits ? cell.at(found.revision()) : null;
    }
    return response instanceof Response.Missing && cell.value == null ? cell : null;
  }

  /** Executes a put of {@code value}, or a delete if it is null. */
  @SuppressWarnings("IfChainToSwitch") // No other response fits a write.
  private static @Nullable Cell write(
      Cell cell, @Nullable String value, Condition condition, @Nullable Response response) {
    Holds holds = holds(cell, condition);
    boolean deletesNothing = value == null && cell.value == null;
    boolean applies = holds != Holds.NO && !deletesNothing;
    if (response == null) {
      return applies ? new Cell(value, 0, cell.after(), version(cell, value)) : null;
    } else if (response instanceof Response.Written written) {
      return applies && value != null ? written(cell, value, written.revision(), condition) : null;
    } else if (response instanceof Response.Deleted deleted) {
      return applies && value == null ? written(cell, null, deleted.revision(), condition) : null;
    } else if (response instanceof Response.Missing) {
      return deletesNothing && !(condition instanceof Condition.Absent) ? cell : null;
    } else if (response instanceof Response.Refused refused) {
      return holds == Holds.YES ? null : refused(cell, condition, refused);
    }
    return null;
  }

  private static @Nullable Cell written(
      Cell cell, @Nullable String value, long revision, Condition condition) {
    boolean later =
        revision > cell.after()
            && (!(condition instanceof Condition.RevisionIs is) || revision > is.revision());
    return later ? new Cell(value, revision, revision, version(cell, value)) : null;
  }

  private static @Nullable Cell refused(Cell cell, Condition condition, Response.Refused refused) {
    if (refused.current() < 0) {
      return cell;
    }
    if (refused.current() == 0 || cell.value == null) {
      return refused.current() == 0 && cell.value == null ? cell : null;
    }
    boolean asExpected =
        condition instanceof Condition.RevisionIs is && is.revision() == refused.current();
    return !asExpected && cell.couldHave(refused.current()) ? cell.at(refused.current()) : null;
  }

  private static long version(Cell cell, @Nullable String value) {
    return value == null ? 0 : cell.version + 1;
  }

  @SuppressWarnings("IfChainToSwitch") // Any other condition holds.
  private static Holds holds(Cell cell, Condition condition) {
    if (condition instanceof Condition.RevisionIs is) {
      if (cell.value == null || !cell.couldHave(is.revision())) {
        return Holds.NO;
      }
      return cell.revision == 0 ? Holds.MAYBE : Holds.YES;
    } else if (condition instanceof Condition.Absent) {
      return cell.value == null ? Holds.YES : Holds.NO;
    } else if (condition instanceof Condition.Present) {
      return cell.value != null ? Holds.YES : Holds.NO;
    }
    return Holds.YES;
  }
}
