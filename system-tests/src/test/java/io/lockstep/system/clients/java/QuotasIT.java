package io.lockstep.system.clients.java;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.Quotas;
import io.lockstep.junit.LockstepExtension;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LockstepExtension.class)
@Timeout(120)
class QuotasIT {
  @Test
  void quotaOfAPrefixRefusesAPutUntilItIsRemoved(Lockstep ls) {
    Map<Quotas.Limit, Long> oneKey = Map.of(Quotas.Limit.KEYS, 1L);
    ls.quotas().setForPrefix("quota/team/", oneKey);
    ls.kv().put("quota/team/a", "1");

    LockstepException refusal =
        assertThrows(LockstepException.class, () -> ls.kv().put("quota/team/b", "1"));
    assertEquals("prefix-quota-exceeded", refusal.code());
    assertEquals(Outcome.NOT_APPLIED, refusal.outcome());
    Quotas.Usage usage = ls.quotas().usage("quota/").prefixes().getFirst();
    assertEquals(oneKey, usage.quota());
    assertEquals(1, usage.used().get(Quotas.Limit.KEYS));
    assertTrue(ls.quotas().list().prefixes().contains(usage));
    assertTrue(usage.used().containsKey(Quotas.Limit.HISTORY_BYTES), "a limit that is not set");
    assertEquals(0, usage.used().get(Quotas.Limit.HISTORY_BYTES));

    ls.quotas().removeForPrefix("quota/team/");
    ls.quotas().removeForUser("nobody");
    ls.kv().put("quota/team/b", "1");
    assertEquals(
        "name-not-found",
        assertThrows(
                LockstepException.class,
                () -> ls.quotas().setForUser("nobody", Map.of(Quotas.Limit.LOCKS, 1L)))
            .code());
  }
}
