package io.lockstep.system.production;

/** The protocols that a node serves. */
enum Protocol {
  HTTP("HTTP"),
  GRPC("gRPC"),
  ZOOKEEPER("ZooKeeper");

  private final String title;

  Protocol(String title) {
    this.title = title;
  }

  Holder hold(Application application, Endpoint endpoint, String name) throws Exception {
    return switch (this) {
      case HTTP -> new HttpHolder(application, endpoint, name);
      case GRPC -> new GrpcHolder(application, endpoint, name);
      case ZOOKEEPER -> new ZooKeeperHolder(application, endpoint, name);
    };
  }

  Store connect(Application application, Endpoint endpoint) throws Exception {
    return switch (this) {
      case HTTP -> application.http(endpoint, HttpStore.DEFAULT_DEADLINE);
      case GRPC -> new GrpcStore(application.jetcd(endpoint));
      case ZOOKEEPER -> new ZooKeeperStore(application.zookeeper(endpoint));
    };
  }

  @Override
  public String toString() {
    return title;
  }
}
