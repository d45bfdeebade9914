package io.lockstep.client.internal;

import io.lockstep.client.ClusterStatus;
import io.lockstep.client.Json;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads the response to {@code GET /v1/cluster}. */
record StatusResponse(Json json) implements ClusterStatus {
  @Override
  public String node() {
    return json.text("node");
  }

  @Override
  public Optional<String> leader() {
    return optional(json, "leader");
  }

  @Override
  public Optional<String> leaderZone() {
    return optional(json, "leader_zone");
  }

  @Override
  public long revision() {
    return json.number("revision");
  }

  @Override
  public int level() {
    return (int) json.number("level");
  }

  @Override
  public List<Member> members() {
    return json.list("members").stream().<Member>map(MemberFields::new).toList();
  }

  @Override
  public List<String> warnings() {
    return json.list("warnings").stream().map(Json::asText).toList();
  }

  private static Optional<String> optional(Json json, String field) {
    return json.has(field) ? Optional.of(json.text(field)) : Optional.empty();
  }

  private record MemberFields(Json json) implements Member {
    @Override
    public String id() {
      return json.text("id");
    }

    @Override
    public String role() {
      return json.text("role");
    }

    @Override
    public Optional<String> endpoint() {
      return optional(json, "client");
    }

    @Override
    public boolean isConnected() {
      return json.flag("connected");
    }

    @Override
    public Optional<String> zone() {
      return optional(json, "zone");
    }

    @Override
    public Optional<String> version() {
      return optional(json, "version");
    }

    @Override
    public OptionalLong lag() {
      return json.has("lag") ? OptionalLong.of(json.number("lag")) : OptionalLong.empty();
    }
  }
}
