package io.lockstep.http.quotas;

import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.QuotaSubject.Kind;
import io.lockstep.kv.command.Verb;
import org.jspecify.annotations.Nullable;

/**
 * Decides whose usage a client may see: its own user, and the prefixes whose keys it may read. A
 * reader of the cluster also sees all that have a quota, as the metrics show them. An administrator
 * of the cluster sees everything.
 *
 * @param reader the user's permissions; null if it may see everything
 */
public record VisibleQuotas(@Nullable Authorization reader, QuotaSubject self) {
  public static VisibleQuotas of(Exchange exchange, KvView view) {
    return new VisibleQuotas(
        exchange.access().reader(view), QuotaSubject.user(exchange.identity().user()));
  }

  public boolean contains(Quota quota) {
    if (mayOnCluster(Verb.ADMIN) || !quota.limits().isEmpty() && mayOnCluster(Verb.READ)) {
      return true;
    }
    QuotaSubject subject = quota.subject();
    return subject.kind() == Kind.USER
        ? subject.equals(self)
        : may(new Need.OnRange(ObjectKind.KEY, Verb.READ, KeyRange.prefix(subject.name())));
  }

  boolean mayOnCluster(Verb verb) {
    return may(Need.on(ObjectKind.CLUSTER, verb));
  }

  private boolean may(Need need) {
    return reader == null || reader.allows(need);
  }
}
