# Moves bank-b to MariaDB, so that transfers span both kinds of database:
# docker compose -f docker-compose.yml -f sample-bank/compose/mariadb.yml up --build

services:
  mariadb:
    image: mariadb:11.4
    environment:
      MARIADB_RANDOM_ROOT_PASSWORD: "yes"
      MARIADB_DATABASE: bank_b
      MARIADB_USER: concordat
      MARIADB_PASSWORD: ${POSTGRES_PASSWORD:?run sample-bank/compose/create-env}
    volumes: ["mariadb:/var/lib/mysql"]
    healthcheck:
      test: ["CMD", "healthcheck.sh", "--connect", "--innodb_initialized"]
      interval: 2s
      timeout: 3s
      retries: 30

  bank-b:
    depends_on:
      mariadb:
        condition: service_healthy
    environment:
      SPRING_PROFILES_ACTIVE: mariadb,approvals
      SPRING_DATASOURCE_URL: jdbc:mariadb://mariadb:3306/bank_b

volumes:
  mariadb:
