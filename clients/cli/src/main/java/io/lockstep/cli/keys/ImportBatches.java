package io.lockstep.cli.keys;

import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Divides the entries of an import into the steps of transactions. */
final class ImportBatches {
  private static final int STEPS_MAX = 256;

  /** In base64 and with the names of the fields, this stays below the limit of a body. */
  private static final int BYTES_MAX = 1 << 20;

  private ImportBatches() {}

  /**
   * Returns batches that each fit into one transaction. The largest value is in the first, so that
   * a cluster with a lower limit for values refuses the import before it changes anything.
   */
  static List<List<ImportEntry>> of(List<ImportEntry> entries) {
    List<ImportEntry> sorted = new ArrayList<>(entries);
    sorted.sort(Comparator.comparingInt(entry -> -entry.value().size()));
    List<List<ImportEntry>> batches = new ArrayList<>();
    List<ImportEntry> batch = new ArrayList<>();
    long bytes = 0;
    for (ImportEntry entry : sorted) {
      String type = Objects.requireNonNullElse(entry.contentType(), "");
      // A condition may repeat the key. A large value gets a batch of its own.
      int size = 2 * entry.key().size() + entry.value().size() + 2 * type.length();
      size = LargeValues.isLarge(entry) ? BYTES_MAX : size;
      if (batches.isEmpty() || batch.size() == STEPS_MAX || bytes + size > BYTES_MAX) {
        batch = new ArrayList<>();
        batches.add(batch);
        bytes = 0;
      }
      batch.add(entry);
      bytes += size;
    }
    return batches;
  }

  static Json step(ImportEntry entry) {
    return step(entry, entry.value().toArray());
  }

  private static Json step(ImportEntry entry, byte[] value) {
    return Json.object()
        .put("put_b64", entry.key().toArray())
        .put("value_base64", value)
        .put("content_type", entry.contentType());
  }

  static Json stepWithoutValue(ImportEntry entry) {
    return step(entry, new byte[0]);
  }
}
