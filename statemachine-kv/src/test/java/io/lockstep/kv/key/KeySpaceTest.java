package io.lockstep.kv.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Ranges, pages and listings of keys. */
class KeySpaceTest {
  private static KeySpace keySpace(String... keys) {
    KeySpace space = KeySpace.EMPTY;
    for (String key : keys) {
      space = space.put(record(Bytes.utf8(key)));
    }
    return space;
  }

  private static KeyRecord record(Bytes key) {
    return new KeyRecord(key, Bytes.utf8("v"), "", new KeyMeta(2, 2, 1, null));
  }

  private static List<String> texts(List<Bytes> keys) {
    return keys.stream().map(Bytes::utf8).toList();
  }

  @Test
  void pageEndsAtItsLimitsAndCountsAllKeys() {
    KeySpace space = keySpace("a/1", "a/2", "a/3", "b");
    RangePage page = space.range(Bytes.utf8("a/"), null, 2, 1_000);
    assertEquals(2, page.items().size());
    assertTrue(page.more());
    assertEquals(3, page.count());
    RangePage rest = space.range(Bytes.utf8("a/"), Bytes.utf8("a/2"), 2, 1_000);
    assertEquals("a/3", rest.items().getFirst().key().utf8());
    assertFalse(rest.more());
    RangePage shortPage = space.range(Bytes.utf8("a/"), null, 10, 1);
    assertEquals(1, shortPage.items().size(), "a page has at least one item");
    assertTrue(shortPage.more());
  }

  @Test
  void prefixOfTheHighestBytesFindsLongerKeys() {
    Bytes high = Bytes.wrap(new byte[] {(byte) 0xff, (byte) 0xff});
    Bytes key = Bytes.wrap(new byte[] {(byte) 0xff, (byte) 0xff, 1});
    KeySpace space = keySpace("a").put(record(key));
    assertEquals(1, space.count(high));
    assertEquals(1, space.count(Bytes.wrap(new byte[] {(byte) 0xff})));
    assertEquals(2, space.count(Bytes.EMPTY));
    assertEquals(List.of(key), space.list(high, Bytes.EMPTY, null, 9, 999).keys());
  }

  @Test
  void keysWithACommonDelimitedPrefixAreListedOnce() {
    KeySpace space = keySpace("app", "app/a", "app/b/1", "app/b/2", "app/c", "app/d/e/f", "b");
    KeyListing listing = space.list(Bytes.utf8("app/"), Bytes.utf8("/"), null, 100, 999);
    assertEquals(List.of("app/a", "app/c"), texts(listing.keys()));
    assertEquals(List.of("app/b/", "app/d/"), texts(listing.prefixes()));
    assertNull(listing.next());
  }

  @Test
  void pagesOfAListingContainAllNames() {
    KeySpace space = keySpace("a", "b/1", "b/2", "c", "d/1", "e");
    List<String> names = new ArrayList<>();
    Bytes after = null;
    do {
      KeyListing page = space.list(Bytes.EMPTY, Bytes.utf8("/"), after, 2, 999);
      names.addAll(texts(page.keys()));
      names.addAll(texts(page.prefixes()));
      after = page.next();
    } while (after != null);
    assertEquals(List.of("a", "b/", "c", "d/", "e"), names);
    assertEquals(
        List.of("a", "b/1", "b/2", "c", "d/1", "e"),
        texts(space.list(Bytes.EMPTY, Bytes.EMPTY, null, 100, 999).keys()));
  }

  @Test
  void pageOfAListingEndsAtItsLimitOfBytes() {
    KeySpace space = keySpace("aaaa", "bb/1", "bb/2", "cc", "dd/1", "eeeeeeee", "f");
    List<List<String>> pages = new ArrayList<>();
    Bytes after = null;
    do {
      KeyListing page = space.list(Bytes.EMPTY, Bytes.utf8("/"), after, 100, 7);
      List<String> names = new ArrayList<>(texts(page.keys()));
      names.addAll(texts(page.prefixes()));
      pages.add(names);
      after = page.next();
    } while (after != null);
    assertEquals(
        List.of(List.of("aaaa", "bb/"), List.of("cc", "dd/"), List.of("eeeeeeee"), List.of("f")),
        pages);
  }

  @Test
  void weightIsTheSumOfTheRecords() {
    KeySpace space = keySpace("a", "b");
    long total = space.weightBytes();
    KeyRecord record = space.get(Bytes.utf8("a"));
    assertEquals(total - record.weightBytes(), space.remove(record).weightBytes());
    assertEquals(total, space.put(record).weightBytes());
    assertEquals(0, keySpace().weightBytes());
  }
}
