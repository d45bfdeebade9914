package io.lockstep.bench.sweep;

import io.lockstep.bench.compare.Figure;
import io.lockstep.bench.compare.Progress;
import io.lockstep.bench.compare.Statistic;
import io.lockstep.bench.compare.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs the rows of a sweep, prints each one at once, and writes the table. */
public final class Sweep {
  private final Setup setup;
  private final Consumer<String> out;
  private final Progress progress;

  /** Connects the clients of one side. */
  @FunctionalInterface
  interface Workloads {
    Workload create(Row row, Side side) throws IOException;
  }

  public Sweep(Setup setup, Consumer<String> out) {
    this.setup = setup;
    this.out = out;
    this.progress = new Progress(out);
  }

  /** Returns the exit status: 1 if a row has failed. */
  public int run(Set<Row> rows) throws IOException {
    SweepTable table = new SweepTable(setup.sizes(), setup.checkouts().size() > 1);
    Path file = setup.data().resolve("sweep.md");
    try (SweepClusters clusters = new SweepClusters(setup);
        LibraryRows libraries = new LibraryRows(setup, clusters)) {
      ServerRows servers = new ServerRows(setup, clusters);
      CommandRows commands = new CommandRows(setup, clusters);
      StateRows states = new StateRows(setup, clusters);
      for (Row row : rows) {
        Workloads workloads =
            switch (row) {
              case KV_GET, KV_PUT, STATUS, KV_EXPORT, KV_IMPORT -> commands;
              case ZOOKEEPER_PIPELINE, ZOOKEEPER_CHILDREN, ETCD_TXN, GET_LARGE, PUT_LARGE ->
                  servers;
              case BACKUP, NEW_MEMBER, RESTORE, RESTART -> states;
              default -> libraries;
            };
        if (!workloads.equals(libraries)) {
          libraries.endProcesses();
        }
        progress.note(table.add(row, measure(row, workloads)));
        Files.writeString(file, table.markdown());
      }
    }
    out.accept("\n" + table.markdown() + "\nTable: " + file);
    progress.failures().forEach(out);
    return progress.failures().isEmpty() ? 0 : 1;
  }

  /** Lets the sides take turns. One that fails drops out, and has no figure. */
  Map<Side.Column, Figure> measure(Row row, Workloads workloads) {
    Map<Side, Workload> created = new HashMap<>();
    Function<Side, Workload> workload = side -> Objects.requireNonNull(created.get(side));
    Map<Side.Column, Figure> figures = new EnumMap<>(Side.Column.class);
    List<Side> sides = new ArrayList<>(setup.sides(row));
    each(row, sides, 0, side -> created.put(side, workloads.create(row, side)));
    if (!row.isLong()) {
      // The JVM of a client has had no other warm-up.
      int seconds = Math.max(1, setup.effort().warmup() / (row.language().equals("java") ? 3 : 7));
      each(row, sides, 0, side -> workload.apply(side).warmUp(seconds));
    }
    for (int turn = 0; turn < turns(row); turn++) {
      each(row, sides, turn, side -> workload.apply(side).takeTurn(setup.effort().seconds()));
    }
    Statistic statistic = row.isTime() ? Statistic.MEDIAN : Statistic.RATE;
    each(row, sides, 0, side -> figures.put(side.column(), workload.apply(side).figure(statistic)));
    if (!row.isTime()) {
      figures.forEach((column, figure) -> out.accept("      " + column + ": " + figure));
    }
    created.values().forEach(one -> progress.attempt("the end of " + row, one::close));
    return figures;
  }

  /** A cluster gets only one new member. */
  private int turns(Row row) {
    if (row == Row.NEW_MEMBER) {
      return 1;
    }
    return row.isLong() ? setup.effort().rounds() : setup.effort().turns();
  }

  private void each(Row row, List<Side> sides, int turn, Step step) {
    for (Side side : Workload.inTurn(sides, turn)) {
      if (!progress.attempt(row + " of " + side.column(), () -> step.run(side))) {
        sides.remove(side);
      }
    }
  }

  @FunctionalInterface
  private interface Step {
    void run(Side side) throws IOException;
  }
}
