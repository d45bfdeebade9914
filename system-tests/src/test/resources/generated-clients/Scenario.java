import java.util.concurrent.Callable;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.ClusterApi;
import org.openapitools.client.api.KeysApi;
import org.openapitools.client.api.LocksApi;
import org.openapitools.client.model.Acquire;
import org.openapitools.client.model.Campaign;
import org.openapitools.client.model.Grant;
import org.openapitools.client.model.KeyRead;
import org.openapitools.client.model.Problem;
import org.openapitools.client.model.ReleaseLock;
import org.openapitools.client.model.RenewLock;
import org.openapitools.client.model.Right;

/** Uses a generated client. GeneratedClientsIT gives the arguments and checks the output. */
public final class Scenario {
  private Scenario() {}

  public static void main(String[] arguments) throws Exception {
    ApiClient client = new ApiClient().setBasePath(arguments[0]);
    client.setBearerToken(arguments[1]);
    LocksApi locks = new LocksApi(client);
    KeysApi keys = new KeysApi(client);
    String name = arguments[2];

    Grant grant = locks.acquireLock(name).acquire(new Acquire().ttl("1h")).execute();
    Long token = grant.getToken();
    print("acquired", grant.getName(), token);
    Problem busy = refused(locks.acquireLock(name)::execute);
    print("refused", busy.getStatus(), busy.getCode(), busy.getHolder().getSinceRevision());
    print("read", locks.getLock(name).execute().getToken());
    print("renewed", locks.renewLock(name, new RenewLock().token(token)).execute().getTtlMs());

    String guard = name + ";token=" + token;
    keys.putKey(name).ifLock(guard).body("blue").execute();
    KeyRead key = keys.getKey(name).execute();
    print("wrote", key.getValue(), key.getModRevision());
    Callable<?> swap = keys.putKey(name).ifRevision(key.getModRevision()).body("grün")::execute;
    swap.call();
    print("swapped", keys.getKey(name).execute().getValue());
    print("refused", refused(swap).getCode());
    print("listed", keys.getKey(name).keys(true).execute().getKeys().get(0));

    Grant won = locks.campaign(name).campaign(new Campaign().ttl("1h").value("here")).execute();
    print("elected", locks.getElection(name).execute().getValue(), won.getToken());
    locks.resign(name, new Right().token(won.getToken())).execute();

    locks.releaseLock(name, new ReleaseLock().token(token)).execute();
    print("refused", refused(keys.putKey(name).ifLock(guard).body("late")::execute).getCode());
    print("cluster", new ClusterApi(client).getCluster().execute().getRevision());
  }

  private static Problem refused(Callable<?> call) throws Exception {
    try {
      call.call();
    } catch (ApiException failure) {
      return Problem.fromJson(failure.getResponseBody());
    }
    throw new AssertionError("the request was not refused");
  }

  private static void print(String step, Object... values) {
    System.out.print(step);
    for (Object value : values) {
      System.out.print(" " + value);
    }
    System.out.println();
  }
}
