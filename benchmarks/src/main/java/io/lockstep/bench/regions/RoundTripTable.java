package io.lockstep.bench.regions;

import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The times of the operations of each product, in round trips between members. */
final class RoundTripTable {
  private final Duration roundTrip;
  private final Set<String> products = new LinkedHashSet<>();
  private final Map<Operation, Map<String, String>> cells = new EnumMap<>(Operation.class);

  RoundTripTable(Duration roundTrip) {
    this.roundTrip = roundTrip;
  }

  void add(Operation row, String product, Duration atLeader, Duration atFollower) {
    products.add(product);
    cells
        .computeIfAbsent(row, ignored -> new HashMap<>())
        .put(product, roundTrips(atLeader) + " / " + roundTrips(atFollower));
  }

  private String roundTrips(Duration time) {
    return String.format(Locale.ROOT, "%.1f", time.toNanos() / (double) roundTrip.toNanos());
  }

  String markdown() {
    StringBuilder table = new StringBuilder("| Round trips, at the leader / at a follower |");
    products.forEach(product -> table.append(' ').append(product).append(" |"));
    table.append(" Limit |\n| --- |").append(" ---: |".repeat(products.size() + 1)).append('\n');
    cells.forEach((row, figures) -> {
      table.append("| ").append(row.label).append(" |");
      for (String product : products) {
        table.append(figures.containsKey(product) ? " " + figures.get(product) + " |" : " |");
      }
      table.append(" " + row.limitAtLeader + " / " + row.limitAtFollower + " |\n");
    });
    return table.toString();
  }
}
