package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.AccessToken;
import java.util.List;

/**
 * Users with limited roles, and their leases and locks, in a cluster that enforces permissions. All
 * names begin with a prefix. Alice and Bob may write the keys and locks of the team, and Eve may
 * not.
 */
public record Team(String prefix, Tokens tokens, Holdings holdings) {
  private static final String PASSWORD = "correct horse ü";

  /** On a busy machine, a new JVM needs more than the default timeout to hash a password. */
  private static final String[] TIME_TO_HASH = {"Request-Timeout", "30s"};

  /** Tokens age by the wall clock, also in recorded data. */
  static final String LONGEST_TTL = "\"ttl\":\"12000d\"";

  private static final String DAY = "\"ttl\":\"24h\"";

  /**
   * The tokens of the users.
   *
   * @param reading a token of Alice that has only her role for reading, and expires
   * @param login the token from Alice's login with her password, or its {@linkplain
   *     #withLastingLogin replacement}
   * @param revoked a token of Alice that was revoked
   * @param deleted the token of a user that was deleted
   */
  public record Tokens(
      String alice,
      String reading,
      String login,
      String revoked,
      String bob,
      String eve,
      String deleted) {}

  /**
   * The leases and locks of Alice.
   *
   * @param lease a lease that she created, with a key and a lock
   * @param etcdLease a lease that she created with etcd's API
   * @param lockToken the token of a lock that has its own lease, and for which Bob waits
   * @param lockLease the lease of that lock
   * @param keyLease the lease of a key that she wrote with a time to live
   * @param revision the revision of her write with an idempotency key
   */
  public record Holdings(
      String lease,
      String etcdLease,
      long lockToken,
      String lockLease,
      String keyLease,
      long revision) {}

  /** Creates a team through the node with this client port. */
  public static Team create(int port, String administrator, String prefix) {
    try (Client client = new Client(port)) {
      return create(client.with(administrator), prefix);
    }
  }

  static Team create(Client administrator, String prefix) {
    createRoles(administrator, prefix);
    Tokens tokens = createUsers(administrator, prefix);
    Holdings holdings = hold(administrator.with(tokens.alice()), prefix + "team/");
    String wait = "{" + DAY + ",\"keep\":true,\"queue_ttl\":\"24h\",\"owner\":\"bob\"}";
    administrator
        .with(tokens.bob())
        .expect(202, "POST", "/v1/locks/" + prefix + "team/job:acquire", wait);
    // The lease outlives its owner.
    administrator.with(tokens.deleted()).expect(201, "POST", "/v1/leases", "{" + DAY + "}");
    administrator.expect(200, "DELETE", "/v1/users/" + prefix + "gone", "");
    administrator.expect(200, "DELETE", "/v1/roles/" + prefix + "gone", "");
    return new Team(prefix, tokens, holdings);
  }

  private static void createRoles(Client administrator, String prefix) {
    String leases = "{\"on\":\"lease\",\"may\":[\"write\"]}";
    String writer =
        """
        {"on":"key","prefix":"%1$steam/","may":["read","write"]},
        {"on":"lock","from":"%1$steam/a","to":"%1$steam/z","may":["write"]},
        {"on":"election","name":"%1$steam/leader","may":["write","admin"]},
        """
            .formatted(prefix);
    String reader = "{\"on\":\"key\",\"prefix\":\"%steam/\",\"may\":[\"read\"]}".formatted(prefix);
    createRole(administrator, prefix + "writer", writer + leases);
    createRole(administrator, prefix + "reader", reader);
    createRole(administrator, prefix + "other", leases);
    createRole(administrator, prefix + "gone", "{\"on\":\"key\",\"may\":[\"read\"]}");
  }

  private static void createRole(Client administrator, String name, String permissions) {
    administrator.expect(
        201, "PUT", "/v1/roles/" + name, "{\"permissions\":[" + permissions + "]}");
  }

  private static Tokens createUsers(Client administrator, String prefix) {
    String users = "/v1/users/" + prefix;
    String alice =
        "{\"roles\":[\"%1$swriter\",\"%1$sreader\"],\"password\":\"%2$s\"}"
            .formatted(prefix, PASSWORD);
    administrator.expect(201, "PUT", users + "alice", alice, TIME_TO_HASH);
    administrator.expect(201, "PUT", users + "bob", "{\"roles\":[\"%swriter\"]}".formatted(prefix));
    administrator.expect(
        201, "PUT", users + "gone", "{\"roles\":[\"%swriter\"]}".formatted(prefix));
    administrator.expect(
        201, "PUT", users + "eve", "{\"roles\":[\"%1$sother\",\"%1$sgone\"]}".formatted(prefix));
    JsonNode revoked = administrator.expect(201, "POST", users + "alice:issue", "{}").json();
    administrator.expect(200, "DELETE", users + "alice?token=" + revoked.get("id").asText(), "");
    return new Tokens(
        issue(administrator, users + "alice", "{\"label\":\"laptop\"}"),
        issue(
            administrator,
            users + "alice",
            "{%s,\"roles\":[\"%sreader\"]}".formatted(LONGEST_TTL, prefix)),
        logIn(administrator.with(""), prefix),
        revoked.get("token").asText(),
        issue(administrator, users + "bob", "{}"),
        issue(administrator, users + "eve", "{}"),
        issue(administrator, users + "gone", "{}"));
  }

  private static String issue(Client administrator, String user, String body) {
    return administrator.expect(201, "POST", user + ":issue", body).json().get("token").asText();
  }

  private static String logIn(Client client, String prefix) {
    String body = "{\"name\":\"%salice\",\"password\":\"%s\"}".formatted(prefix, PASSWORD);
    return client
        .expect(200, "POST", "/v3/auth/authenticate", body, TIME_TO_HASH)
        .json()
        .get("token")
        .asText();
  }

  private static Holdings hold(Client alice, String team) {
    String lease =
        alice.expect(201, "POST", "/v1/leases", "{" + DAY + "}").json().get("id").asText();
    alice.expect(201, "PUT", "/v1/kv/" + team + "on-lease?lease=" + lease, "x");
    alice.post("/v1/locks/" + team + "on-lease:acquire", "{\"lease\":\"" + lease + "\"}");
    JsonNode lock = alice.post("/v1/locks/" + team + "job:acquire", "{" + DAY + "}");
    alice.expect(201, "PUT", "/v1/kv/" + team + "session?ttl=24h", "x");
    return new Holdings(
        lease,
        alice.post("/v3/lease/grant", "{\"TTL\":86400}").get("ID").asText(),
        lock.get("token").asLong(),
        lock.get("lease").asText(),
        alice.expect(200, "GET", "/v1/kv/" + team + "session", "").json().get("lease").asText(),
        writeOnce(alice, team));
  }

  private static long writeOnce(Client alice, String team) {
    String key = "/v1/kv/" + team + "once";
    return alice
        .expect(201, "PUT", key, "x", "Idempotency-Key", "once")
        .json()
        .get("revision")
        .asLong();
  }

  /** Replaces the token of Alice's login, which would expire in recorded data after a day. */
  Team withLastingLogin(Client administrator) {
    String alice = "/v1/users/" + prefix + "alice";
    for (JsonNode token : administrator.expect(200, "GET", alice, "").json().get("tokens")) {
      if (token.get("label").asText().equals(AccessToken.LOGIN_LABEL)) {
        administrator.expect(200, "DELETE", alice + "?token=" + token.get("id").asText(), "");
      }
    }
    Tokens lasting =
        new Tokens(
            tokens.alice(),
            tokens.reading(),
            issue(administrator, alice, "{" + LONGEST_TTL + "}"),
            tokens.revoked(),
            tokens.bob(),
            tokens.eve(),
            tokens.deleted());
    return new Team(prefix, lasting, holdings);
  }

  /** The targets of the requests that read the leases and locks. */
  List<String> reads() {
    return List.of(
        "/v1/leases/" + holdings.lease() + "?attached",
        lock("on-lease"),
        lock("job"),
        key("session"));
  }

  private String key(String name) {
    return "/v1/kv/" + prefix + "team/" + name;
  }

  private String lock(String name) {
    return "/v1/locks/" + prefix + "team/" + name;
  }

  /** Uses the credentials, leases and locks through the node with this client port. */
  public void assertWorks(int port) {
    try (Client client = new Client(port)) {
      assertCredentialsWork(client);
      assertLeasesCanBeRenewed(client);
      assertLocksCanBeRenewed(client);
      assertRetryIsReplayed(client);
    }
  }

  void assertCredentialsWork(Client client) {
    for (String token :
        List.of(tokens.alice(), tokens.login(), logIn(client, prefix), tokens.bob())) {
      client.with(token).expect(200, "PUT", key("on-lease") + "?keep_lease", "y");
      client.with(token).expect(403, "PUT", "/v1/kv/elsewhere", "y");
    }
    client.with(tokens.reading()).expect(200, "GET", key("on-lease"), "");
    client.with(tokens.reading()).expect(403, "PUT", key("on-lease"), "z");
    client.with(tokens.eve()).expect(403, "GET", key("on-lease"), "");
  }

  void assertRemovedCredentialsAreRefused(Client client) {
    client.with(tokens.revoked()).expect(401, "GET", key("on-lease"), "");
    client.with(tokens.deleted()).expect(401, "GET", key("on-lease"), "");
  }

  void assertLeasesCanBeRenewed(Client client) {
    assertOnlyTheTeamRenews(client, holdings.lease());
    assertOnlyTheTeamRenews(client, holdings.keyLease());
    client.with(tokens.bob()).expect(403, "POST", "/v1/leases/" + holdings.lease() + ":renew", "");
    client.with(tokens.alice()).post("/v1/touch/" + prefix + "team/session", "");
    String id = "{\"ID\":\"" + holdings.etcdLease() + "\"}";
    JsonNode alive = client.with(tokens.login()).post("/v3/lease/keepalive", id);
    assertEquals(86_400, alive.at("/result/TTL").asInt(), alive::toString);
  }

  private void assertOnlyTheTeamRenews(Client client, String lease) {
    client.with(tokens.alice()).post("/v1/leases/" + lease + ":renew", "");
    client.with(tokens.eve()).expect(403, "POST", "/v1/leases/" + lease + ":renew", "");
    client.with(tokens.eve()).expect(403, "DELETE", "/v1/leases/" + lease, "");
  }

  void assertLocksCanBeRenewed(Client client) {
    assertOnlyTheTeamRenews(client, holdings.lockLease());
    client.with(tokens.alice()).post(lock("job") + ":renew", grant());
    client.with(tokens.eve()).expect(403, "POST", lock("job") + ":renew", grant());
  }

  private String grant() {
    return "{\"token\":" + holdings.lockToken() + "}";
  }

  void assertRetryIsReplayed(Client client) {
    assertEquals(holdings.revision(), writeOnce(client.with(tokens.alice()), prefix + "team/"));
  }

  /** Releases Alice's lock. Bob, who waits for it, can then renew it. */
  void assertLockPassesToTheWaiter(Client client) {
    client.with(tokens.alice()).post(lock("job") + ":release", grant());
    Client bob = client.with(tokens.bob());
    JsonNode state = bob.expect(200, "GET", lock("job"), "").json();
    assertEquals("bob", state.findPath("owner").asText(), state::toString);
    bob.post(lock("job") + ":renew", "{\"token\":" + state.findPath("token").asLong() + "}");
  }

  void assertLeaseEndsWithItsKey(Client client) {
    Client alice = client.with(tokens.alice());
    alice.expect(200, "DELETE", "/v1/leases/" + holdings.lease(), "");
    alice.expect(404, "GET", key("on-lease"), "");
  }
}
