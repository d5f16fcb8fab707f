# The transfer service. Every value can also be set by a flag.
server:
  address: 127.0.0.1
  port: 8710
  shutdown: graceful
  tomcat:
    max-keep-alive-requests: -1
spring:
  application:
    name: ${concordat.participant.name}
  autoconfigure:
    exclude: org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration
  # Virtual threads stay off: they can deadlock in an executable jar's class loader (Spring Boot issue 51463).
  http:
    clients:
      imperative:
        factory: http-components
      connect-timeout: 1s
      read-timeout: 5s
  datasource:
    url: jdbc:postgresql://127.0.0.1:5432/transfer
    username: concordat
    password: concordat
    hikari:
      maximum-pool-size: 20
      connection-timeout: 3000
      # A prepared row is locked until its transfer's outcome is known, so calls limit their wait for locks.
      connection-init-sql: set lock_timeout = '1s'
  flyway:
    locations: classpath:db/transfer
  lifecycle:
    timeout-per-shutdown-phase: 5s
management:
  endpoints:
    web:
      exposure:
        include: health,prometheus
  endpoint:
    health:
      probes:
        enabled: true
concordat:
  timeout: ${transfer.timeout:10s}
  # Stores a rejection under its Idempotency-Key without the coordinators. Transfers always use two phases.
  one-phase-commit: true
  idempotency:
    max-wait: 0s
    retention: "off"
  coordinator:
    urls: http://127.0.0.1:8700,http://127.0.0.1:8701,http://127.0.0.1:8702
  propagation:
    # The same for all services: openssl rand -hex 32
    secrets: ${TRANSACTION_SECRET}
  participant:
    name: transfer
transfer:
  # The profiles fees and events keep the payments and the embedded broker's messages here.
  data-dir: transfer-data
  fee: "0.10"
  banks:
    bank-a: http://127.0.0.1:8711
    bank-b: http://127.0.0.1:8712
---
spring:
  config:
    activate:
      on-profile: mariadb
  datasource:
    url: jdbc:mariadb://127.0.0.1:3306/transfer
    hikari:
      connection-init-sql: set innodb_lock_wait_timeout = 1
      # As on PostgreSQL. The default level also locks the gaps between rows.
      transaction-isolation: TRANSACTION_READ_COMMITTED
  flyway:
    locations: classpath:db/mariadb/transfer
---
# The broker is embedded, so that the sample needs no setup. Set spring.artemis.mode=native to use another.
spring:
  config:
    activate:
      on-profile: events
  autoconfigure:
    exclude: ""
  artemis:
    mode: embedded
    embedded:
      persistent: true
      data-directory: ${transfer.data-dir}/broker
      queues: transferred
logging:
  level:
    org.apache.activemq.audit: warn
