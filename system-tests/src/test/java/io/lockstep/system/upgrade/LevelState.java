package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Level;
import io.lockstep.system.harness.Http;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** The state that one level added, under the prefix of a {@link Team}. */
abstract class LevelState {
  static final String DAY = "\"ttl\":\"24h\"";

  final Client administrator;
  final Team team;
  final String prefix;

  LevelState(Client administrator, Team team) {
    this.administrator = administrator;
    this.team = team;
    this.prefix = team.prefix();
  }

  /** The states that a release adds to those of {@link EveryState} and {@link Team}. */
  static List<LevelState> of(Release release, Client administrator, Team team) {
    List<LevelState> states = new ArrayList<>();
    if (release.level >= Level.THIRD) {
      states.add(new ThirdLevelState(administrator, team));
    }
    if (release.level >= Level.FOURTH) {
      states.add(new FourthLevelState(release, administrator, team));
    }
    if (release.level >= Level.FIFTH) {
      states.add(new FifthLevelState(administrator, team));
    }
    if (release.level >= Level.SIXTH) {
      states.add(new SixthLevelState(administrator, team));
    }
    if (release.level >= Level.SEVENTH) {
      states.add(new SeventhLevelState(administrator, team));
    }
    if (release.level >= Level.EIGHTH) {
      states.add(new EighthLevelState(administrator, team));
    }
    if (release.level >= Level.NINTH) {
      states.add(new NinthLevelState(administrator, team));
    }
    if (release.level >= Level.TENTH) {
      states.add(new TenthLevelState(administrator, team));
    }
    return states;
  }

  /** Writes the state. Returns the targets of the requests that read it. */
  abstract List<String> write();

  /** Uses the part of the state that a restore keeps. Can be repeated. */
  abstract void assertWorks();

  /** Uses the grants, which a restore ends. Can be repeated. */
  void assertGrantsWork() {}

  final void setQuota(String subject, String limits) {
    administrator.expect(200, "PUT", "/v1/quotas/" + subject, limits);
  }

  /** Creates a key. Returns the revision. */
  final long put(String name, String value) {
    return administrator.expect(201, "PUT", key(name), value).json().get("revision").asLong();
  }

  final String key(String name) {
    return "/v1/kv/" + prefix + name;
  }

  static void assertCode(String code, Http.Answer answer) {
    assertEquals(code, answer.json().path("code").asText(), answer::body);
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
