# One coordinator and PostgreSQL, for services that you run on this machine:
# mvn -Dmaven.test.skip package && docker compose -f docker-compose.dev.yml up --build
# The tokens and the password are public, so the ports are published on the loopback address only.
# docs/start/getting-started.md has the settings for a service.

# Keeps the containers and volumes apart from those of docker-compose.yml.
name: concordat-dev

services:
  coordinator:
    build: ./coordinator
    mem_limit: 1g
    environment:
      # A published port cannot reach the container's loopback address, and any other address requires tokens.
      SERVER_ADDRESS: 0.0.0.0
      CONCORDAT_URL: http://127.0.0.1:8700
      CONCORDAT_SECURITY_TOKEN: development-service-token
      CONCORDAT_SECURITY_OPERATORTOKEN: development-operator-token
    volumes: ["coordinator:/data"]
    ports: ["127.0.0.1:8700:8700"]

  postgres:
    image: postgres:17
    command: ["postgres", "-c", "max_prepared_transactions=200"]
    environment:
      POSTGRES_USER: postgres
      POSTGRES_PASSWORD: secret
      POSTGRES_DB: app
    volumes: ["postgres:/var/lib/postgresql/data"]
    ports: ["127.0.0.1:5432:5432"]

volumes:
  coordinator:
  postgres:
