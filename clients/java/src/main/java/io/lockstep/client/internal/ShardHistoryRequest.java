package io.lockstep.client.internal;

import io.lockstep.client.ShardHistory;
import java.time.Instant;

/** Reads the changes of a group of shards. */
record ShardHistoryRequest(HistoryRequest request) implements ShardHistory {
  @Override
  public ShardHistory since(Instant time) {
    return new ShardHistoryRequest(request.since(time));
  }

  @Override
  public ShardHistory since(long revision) {
    return new ShardHistoryRequest(request.since(revision));
  }

  @Override
  public ShardHistory newestFirst() {
    return new ShardHistoryRequest(request.newestFirst());
  }

  @Override
  public Result read(int limit) {
    HistoryRequest.Pages<Entry> pages = request.readPages(limit, ShardJson::change);
    return new Result(pages.entries(), pages.more(), pages.complete(), pages.oldestRevision());
  }
}
