# The shop on one host, with etcd and PostgreSQL. See docs/cloud-native.md.
#
# Variables, with their defaults in parentheses:
#   SHOP_DATABASE_PASSWORD       PostgreSQL's password (required); the volume keeps the first one
#   SHOP_GATEWAY_PORT            the published port (8080)
#   SHOP_IMAGE                   the image of the shop (quorate); the health checks need bash in it
#   SHOP_ETCD_IMAGE              the image of etcd (3.6)
#   SHOP_POSTGRES_IMAGE          the image of PostgreSQL (18)
#   SHOP_JAVA_OPTS               the options of every JVM (-Xmx128m -XX:+UseSerialGC)
#   OTEL_EXPORTER_OTLP_ENDPOINT  an OpenTelemetry collector that the containers can reach (none)

x-quorate: &quorate
  image: ${SHOP_IMAGE:-quorate}
  read_only: true
  tmpfs: ["/tmp:exec"] # Netty loads its native transport from there.
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  environment:
    SHOP_DATABASE_URL: jdbc:postgresql://postgres/postgres?user=postgres
    SHOP_DATABASE_PASSWORD: &password ${SHOP_DATABASE_PASSWORD:?choose a password for PostgreSQL}
    SHOP_ETCD: http://etcd:2379
    SHOP_LISTEN: 0.0.0.0
    JAVA_OPTS: &java ${SHOP_JAVA_OPTS:--Xmx128m -XX:+UseSerialGC}
    OTEL_EXPORTER_OTLP_ENDPOINT: # Passed on if it is set.

x-service: &service
  <<: *quorate
  restart: unless-stopped
  stop_grace_period: 75s
  depends_on:
    etcd: {condition: service_started}
    init: {condition: service_completed_successfully}
  healthcheck:
    # Java images need not contain curl.
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/8081 && printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3 && grep -q '^HTTP/1.1 200' <&3
    interval: 2s
    start_period: 5m

services:
  gateway:
    <<: *quorate
    command: [gateway, --config, /etc/quorate/gateway.yaml]
    environment:
      JAVA_OPTS: *java
      OTEL_EXPORTER_OTLP_ENDPOINT:
    # The directory, because a mounted file would not follow an editor that replaces it.
    volumes: ["./config:/etc/quorate:ro"]
    ports: ["127.0.0.1:${SHOP_GATEWAY_PORT:-8080}:8080"]
    restart: unless-stopped
    stop_grace_period: 75s
    depends_on:
      order: {condition: service_healthy}
      stock: {condition: service_healthy}
      payment: {condition: service_healthy}
      shipping: {condition: service_healthy}

  order:
    <<: *service
    command: [demo, serve, order]
  stock:
    <<: *service
    command: [demo, serve, stock]
  payment:
    <<: *service
    command: [demo, serve, payment]
  shipping:
    <<: *service
    command: [demo, serve, shipping]

  init:
    <<: *quorate
    command: [demo, init]
    depends_on:
      postgres: {condition: service_healthy}

  postgres:
    image: ${SHOP_POSTGRES_IMAGE:-postgres:18}
    command: [postgres, -c, max_prepared_transactions=64, -c, max_connections=200]
    environment:
      POSTGRES_PASSWORD: *password
      PGDATA: /var/lib/postgresql/shop
    volumes: ["postgres:/var/lib/postgresql"]
    restart: unless-stopped
    healthcheck:
      # Over TCP: the temporary server of the first start listens on its socket only.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=postgres]
      interval: 2s
      start_period: 5m

  etcd:
    image: ${SHOP_ETCD_IMAGE:-quay.io/coreos/etcd:v3.6.5}
    command:
      - etcd
      - --data-dir=/var/lib/etcd/shop
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd:2379
      - --auto-compaction-retention=1h
    volumes: ["etcd:/var/lib/etcd"]
    restart: unless-stopped

volumes:
  etcd:
  postgres:
