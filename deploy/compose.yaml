# A cluster of three nodes with Prometheus, Grafana and a Kafka UI, to try things out. Only this machine can connect,
# and nobody has to log in.
#
#   docker load -i millrace-0.7.0-image.tar
#   docker compose up
#
#   localhost:9092           Kafka clients on this machine; in the network of Compose: millrace-1:9092
#   http://localhost:9644/   web console and REST API
#   http://localhost:3000/   Grafana
#   http://localhost:9090/   Prometheus
#   http://localhost:8080/   Kafka UI
#
# `docker compose down` keeps the data, `docker compose down --volumes` deletes it.
name: millrace

x-node: &node
  image: millrace:0.7.0
  environment:
    # What the nodes authenticate each other with: 64 hexadecimal digits, as `openssl rand -hex 32` prints them.
    MILLRACE_TOKEN: ${MILLRACE_TOKEN:-6d696c6c72616365206f6e2074686973206d616368696e65206f6e6c79212121}
  healthcheck:
    test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:9644/health/ready"]
    interval: 5s
    timeout: 5s
    start_period: 1m
    retries: 3
  restart: unless-stopped
  stop_grace_period: 1m

# Clients get the addresses of the listener that they connect to: INSIDE in the network of Compose, OUTSIDE on this
# machine. `--join` matters at the first start only.
services:
  millrace-1:
    <<: *node
    command:
      - start
      - --data=/var/lib/millrace
      - --http=:9644
      - --insecure
      - --set=listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
      - --set=listeners=INSIDE://:9092,OUTSIDE://:9094
      - --new-cluster
      - --set=cluster.await.second.node=true
      - --set=advertised.listeners=INSIDE://millrace-1:9092,OUTSIDE://localhost:9092
    ports: ["127.0.0.1:9092:9094", "127.0.0.1:9644:9644"]
    volumes: ["node-1:/var/lib/millrace"]

  millrace-2:
    <<: *node
    command:
      - start
      - --join=millrace-1:9093
      - --data=/var/lib/millrace
      - --http=:9644
      - --insecure
      - --set=listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
      - --set=listeners=INSIDE://:9092,OUTSIDE://:9094
      - --set=advertised.listeners=INSIDE://millrace-2:9092,OUTSIDE://localhost:9192
    ports: ["127.0.0.1:9192:9094"]
    volumes: ["node-2:/var/lib/millrace"]

  millrace-3:
    <<: *node
    command:
      - start
      - --join=millrace-1:9093
      - --data=/var/lib/millrace
      - --http=:9644
      - --insecure
      - --set=listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
      - --set=listeners=INSIDE://:9092,OUTSIDE://:9094
      - --set=advertised.listeners=INSIDE://millrace-3:9092,OUTSIDE://localhost:9292
    ports: ["127.0.0.1:9292:9094"]
    volumes: ["node-3:/var/lib/millrace"]

  prometheus:
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../docs/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.1
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Admin
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/millrace.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./compose/grafana-datasources.yml:/etc/grafana/provisioning/datasources/millrace.yml:ro
      - ./compose/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/millrace.yml:ro
      - ../docs/dashboard.json:/etc/grafana/dashboards/millrace.json:ro
      - grafana:/var/lib/grafana

  kafka-ui:
    image: ghcr.io/kafbat/kafka-ui:v1.5.0
    environment:
      KAFKA_CLUSTERS_0_NAME: millrace
      KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS: millrace-1:9092,millrace-2:9092,millrace-3:9092
      KAFKA_CLUSTERS_0_SCHEMAREGISTRY: http://millrace-1:9644
    ports: ["127.0.0.1:8080:8080"]
    depends_on:
      millrace-1: {condition: service_healthy}

volumes:
  node-1:
  node-2:
  node-3:
  prometheus:
  grafana:
