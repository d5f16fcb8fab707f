# Three coordinators, the sample bank and its dependencies:
# sample-bank/compose/create-env
# mvn -Dmaven.test.skip package && docker compose up --build
# The ports are published on the loopback address only. All credentials come from the file .env.
# Variable names are the property names in upper case, without dashes.

x-coordinator: &coordinator
  build: ./coordinator
  # The heap is 60 % of this limit.
  mem_limit: 1g
  restart: unless-stopped
  healthcheck: &healthy
    # One shell command, because Podman 4 splits the arguments of CMD at spaces, and the check would always pass.
    test:
      - CMD-SHELL
      - >-
        bash -c "exec 3<>/dev/tcp/127.0.0.1/$$SERVER_PORT &&
        printf 'GET /actuator/health/readiness HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200'"
    start_period: 5m
    interval: 5s
    timeout: 3s
    retries: 30

x-coordinator-environment: &coordinator-environment
  SERVER_ADDRESS: 0.0.0.0
  SERVER_PORT: "8700"
  CONCORDAT_RAFT_MEMBERS: n1=n1:8800,n2=n2:8800,n3=n3:8800
  # Raft has no authentication of its own: nothing else may be attached to this network.
  CONCORDAT_RAFT_TRUSTEDNETWORK: "true"
  CONCORDAT_SECURITY_TOKEN: &token ${CONCORDAT_TOKEN:?run sample-bank/compose/create-env}
  CONCORDAT_SECURITY_OPERATORTOKEN: &operator-token ${CONCORDAT_OPERATOR_TOKEN:?run sample-bank/compose/create-env}
  # The history of finished transactions, for operators. The coordinators do not wait for this database.
  CONCORDAT_HISTORY_URL: jdbc:postgresql://history:5432/history
  CONCORDAT_HISTORY_USERNAME: concordat
  CONCORDAT_HISTORY_PASSWORD: &password ${POSTGRES_PASSWORD:?run sample-bank/compose/create-env}

x-service-environment: &service-environment
  SERVER_ADDRESS: 0.0.0.0
  SPRING_DATASOURCE_USERNAME: concordat
  SPRING_DATASOURCE_PASSWORD: *password
  CONCORDAT_COORDINATOR_URLS: http://n1:8700,http://n2:8700,http://n3:8700
  CONCORDAT_COORDINATOR_TOKEN: *token
  CONCORDAT_PROPAGATION_SECRETS: ${TRANSACTION_SECRET:?run sample-bank/compose/create-env}

x-after-database: &after-database
  postgres:
    condition: service_healthy
  n1:
    condition: service_healthy

services:
  n1:
    <<: *coordinator
    environment:
      <<: *coordinator-environment
      CONCORDAT_NODEID: n1
      CONCORDAT_URL: http://n1:8700
      CONCORDAT_RAFT_ADDRESS: n1:8800
    volumes: ["n1:/data"]
    ports: ["127.0.0.1:8700:8700"]
  n2:
    <<: *coordinator
    environment:
      <<: *coordinator-environment
      CONCORDAT_NODEID: n2
      CONCORDAT_URL: http://n2:8700
      CONCORDAT_RAFT_ADDRESS: n2:8800
    volumes: ["n2:/data"]
    ports: ["127.0.0.1:8701:8700"]
  n3:
    <<: *coordinator
    environment:
      <<: *coordinator-environment
      CONCORDAT_NODEID: n3
      CONCORDAT_URL: http://n3:8700
      CONCORDAT_RAFT_ADDRESS: n3:8800
    volumes: ["n3:/data"]
    ports: ["127.0.0.1:8702:8700"]

  postgres:
    image: postgres:17
    # PostgreSQL disables two-phase commit until this is set. docs/operating/capacity.md shows how to size it.
    command: ["postgres", "-c", "max_prepared_transactions=200"]
    environment:
      POSTGRES_USER: concordat
      POSTGRES_PASSWORD: *password
      POSTGRES_DB: bank_a
    volumes:
      - postgres:/var/lib/postgresql/data
      - ./sample-bank/compose/databases.sql:/docker-entrypoint-initdb.d/databases.sql:ro
    healthcheck:
      # Uses TCP, because during its initialisation the image already responds on the Unix socket.
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "concordat", "-d", "transfer"]
      interval: 2s
      timeout: 3s
      retries: 30

  history:
    image: postgres:17
    restart: unless-stopped
    environment:
      POSTGRES_USER: concordat
      POSTGRES_PASSWORD: *password
      POSTGRES_DB: history
    volumes: ["history:/var/lib/postgresql/data"]

  bank-a:
    build: ./sample-bank/bank
    mem_limit: 1g
    restart: unless-stopped
    depends_on: *after-database
    healthcheck: *healthy
    environment:
      <<: *service-environment
      SERVER_PORT: "8711"
      SPRING_DATASOURCE_URL: jdbc:postgresql://postgres:5432/bank_a
      CONCORDAT_PARTICIPANT_NAME: bank-a
      SPRING_PROFILES_ACTIVE: approvals
    ports: ["127.0.0.1:8711:8711"]
  bank-b:
    build: ./sample-bank/bank
    mem_limit: 1g
    restart: unless-stopped
    depends_on: *after-database
    healthcheck: *healthy
    environment:
      <<: *service-environment
      SERVER_PORT: "8712"
      SPRING_DATASOURCE_URL: jdbc:postgresql://postgres:5432/bank_b
      CONCORDAT_PARTICIPANT_NAME: bank-b
      SPRING_PROFILES_ACTIVE: approvals
    ports: ["127.0.0.1:8712:8712"]
  transfer:
    build: ./sample-bank/transfer
    mem_limit: 1g
    restart: unless-stopped
    depends_on: *after-database
    healthcheck: *healthy
    environment:
      <<: *service-environment
      SERVER_PORT: "8710"
      SPRING_DATASOURCE_URL: jdbc:postgresql://postgres:5432/transfer
      CONCORDAT_PARTICIPANT_NAME: transfer
      CONCORDAT_PROPAGATION_HOSTS: bank-a,bank-b
      SPRING_PROFILES_ACTIVE: fees,events,approvals
    volumes: ["transfer:/opt/transfer/transfer-data"]
    # Passed as flags, because a variable name cannot contain the dash in a bank's name.
    command: ["--transfer.banks.bank-a=http://bank-a:8711", "--transfer.banks.bank-b=http://bank-b:8712"]
    ports: ["127.0.0.1:8710:8710"]

  prometheus:
    image: prom/prometheus:v3.5.0
    # Scrapes everything above, with the alert rules.
    volumes: ["./coordinator/deploy/monitoring/prometheus:/etc/prometheus:ro"]
    ports: ["127.0.0.1:9090:9090"]
  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_SECURITY_ADMIN_PASSWORD: *operator-token
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/concordat.json
    volumes:
      - ./coordinator/deploy/monitoring/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./coordinator/deploy/monitoring/grafana/dashboards:/var/lib/grafana/dashboards:ro
    ports: ["127.0.0.1:3000:3000"]

volumes:
  n1:
  n2:
  n3:
  postgres:
  history:
  transfer:
