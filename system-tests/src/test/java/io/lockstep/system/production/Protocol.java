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

  Holder hold(TestBed bed, String name) throws Exception {
    return switch (this) {
      case HTTP -> new HttpHolder(bed, name);
      case GRPC -> new GrpcHolder(bed, name);
      case ZOOKEEPER -> new ZooKeeperHolder(bed, name);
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
