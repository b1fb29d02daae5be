# A broker, the exporter, Prometheus with the alerts, Alertmanager, and Grafana with the
# dashboards, all on loopback. From the root of the repository:
#
#   docker compose -f examples/compose/compose.yml up --build
#
#   http://localhost:10059 exporter    http://localhost:9090 Prometheus
#   http://localhost:3000  Grafana     http://localhost:9093 Alertmanager

name: kafka-retention

services:
  kafka:
    image: apache/kafka:4.1.0
    environment:
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9094
      # Use kafka:9092 from containers and localhost:9095 from the host.
      KAFKA_LISTENERS: INSIDE://:9092,CONTROLLER://:9094,OUTSIDE://:9095
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:9092,OUTSIDE://localhost:9095
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT,OUTSIDE:PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
    ports: ["127.0.0.1:9095:9095"]

  kafka-retention-exporter:
    build: ../..
    command:
      - --kafka.brokers=kafka:9092
      - --poll.interval=15s
      - --web.external-url=http://localhost:10059 # Only other containers can resolve the container's host name.
    volumes: ["exporter-state:/var/lib/kafka-retention-exporter"]
    depends_on: [kafka]
    ports: ["127.0.0.1:10059:10059"]
    read_only: true
    cap_drop: [ALL]
    restart: unless-stopped

  prometheus:
    image: prom/prometheus:v3.5.0
    # The mounts mirror the repository, because prometheus.yml loads the rules by relative path.
    command: [--config.file=/repository/examples/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    volumes:
      - ../prometheus:/repository/examples/prometheus:ro
      - ../../alerts:/repository/alerts:ro
    depends_on: [kafka-retention-exporter]
    ports: ["127.0.0.1:9090:9090"]

  alertmanager:
    image: prom/alertmanager:v0.28.1
    command: [--config.file=/alerts/alertmanager.example.yml, --storage.path=/alertmanager]
    volumes: ["../../alerts:/alerts:ro"]
    ports: ["127.0.0.1:9093:9093"]

  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
    volumes:
      - ../grafana/provisioning:/etc/grafana/provisioning:ro
      - ../../dashboards:/var/lib/grafana/dashboards/kafka-retention:ro
    depends_on: [prometheus]
    ports: ["127.0.0.1:3000:3000"]

volumes:
  exporter-state:
