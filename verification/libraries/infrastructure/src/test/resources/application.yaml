concordat:
  # Each test begins its own local transactions inside the global one.
  participant.missing-transactional: allow
  participant.writes-outside: allow
  propagation.accept-unsigned: true
spring:
  application.name: shop
  main.banner-mode: "off"
  jpa.hibernate.ddl-auto: create-only
  # JpaCommitHooksIT has persistence units of its own for it.
  jpa.properties.hibernate.search.enabled: false
  modulith.events.jdbc.schema-initialization.enabled: true
  # The tests use only the repository of Spring Cloud Task.
  cloud.task.autoconfiguration.enabled: false
  sql.init:
    mode: always
    schema-locations:
      - classpath:schema.sql
      - classpath:org/quartz/impl/jdbcjobstore/tables_postgres.sql
      - classpath:org/springframework/cloud/task/schema-postgresql.sql
      - classpath:org/springframework/integration/jdbc/schema-postgresql.sql
      - classpath:org/springframework/security/oauth2/client/oauth2-client-schema-postgres.sql
