# Three nodes with TLS on one Docker host, for tests. To survive the loss of a machine, a cluster needs three hosts.
# docs/how-to/install.md has the commands that create the image and the folder tls.
# A new cluster enforces permissions. After `docker compose up -d`, make the user alice its administrator:
#   docker compose exec n1 lockstep user put alice --roles root --certs /etc/lockstep/tls --endpoints localhost:8400 --timeout 2m
name: lockstep

x-node: &node
  image: lockstep
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 15s
  mem_limit: 1g # at least 256 MiB and a quarter of the heap more than LOCKSTEP_HEAP
  environment: &environment
    LOCKSTEP_HEAP: 512m
    LOCKSTEP_STOP_TIMEOUT: 15s # as stop_grace_period
    LOCKSTEP_DATA: /var/lib/lockstep/data
    LOCKSTEP_TLS: /etc/lockstep/tls
    LOCKSTEP_CLIENT: 0.0.0.0:8400
    LOCKSTEP_PEER: 0.0.0.0:8500
    LOCKSTEP_CLUSTER: n1=n1:8500,n2=n2:8500,n3=n3:8500
  command: [node]

services:
  n1:
    <<: *node
    environment:
      <<: *environment
      LOCKSTEP_ID: n1
      LOCKSTEP_CLIENT_URL: https://localhost:8401
    ports: ["127.0.0.1:8401:8400"]
    volumes: ["n1:/var/lib/lockstep", "./tls/n1:/etc/lockstep/tls:ro"]
  n2:
    <<: *node
    environment:
      <<: *environment
      LOCKSTEP_ID: n2
      LOCKSTEP_CLIENT_URL: https://localhost:8402
    ports: ["127.0.0.1:8402:8400"]
    volumes: ["n2:/var/lib/lockstep", "./tls/n2:/etc/lockstep/tls:ro"]
  n3:
    <<: *node
    environment:
      <<: *environment
      LOCKSTEP_ID: n3
      LOCKSTEP_CLIENT_URL: https://localhost:8403
    ports: ["127.0.0.1:8403:8400"]
    volumes: ["n3:/var/lib/lockstep", "./tls/n3:/etc/lockstep/tls:ro"]

volumes:
  n1:
  n2:
  n3:
