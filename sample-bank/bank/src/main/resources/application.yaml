# A standalone bank: bank-a, unless the profile bank-b is active. Every value can also be set by a flag.
server:
  address: 127.0.0.1
  port: 8711
  shutdown: graceful
  tomcat:
    max-keep-alive-requests: -1
spring:
  application:
    name: ${concordat.participant.name}
  # Virtual threads stay off: they can deadlock in an executable jar's class loader (Spring Boot issue 51463).
  datasource:
    url: jdbc:postgresql://127.0.0.1:5432/bank_a
    username: concordat
    password: concordat
    hikari:
      maximum-pool-size: 20
      connection-timeout: 3000
      # A prepared transfer locks an account until its outcome is known, so calls limit their wait for locks.
      connection-init-sql: set lock_timeout = '2s'
  flyway:
    locations: classpath:db/bank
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
  coordinator:
    urls: http://127.0.0.1:8700,http://127.0.0.1:8701,http://127.0.0.1:8702
  propagation:
    # The same for all services: openssl rand -hex 32
    secrets: ${TRANSACTION_SECRET}
  participant:
    name: bank-a
    snapshots: true
---
spring:
  config:
    activate:
      on-profile: bank-b
  datasource:
    url: jdbc:postgresql://127.0.0.1:5432/bank_b
server:
  port: 8712
concordat:
  participant:
    name: bank-b
---
spring:
  config:
    activate:
      on-profile: mariadb
  datasource:
    url: jdbc:mariadb://127.0.0.1:3306/bank_a
    hikari:
      connection-init-sql: set innodb_lock_wait_timeout = 2
      # As on PostgreSQL. The default level also locks the gaps between rows.
      transaction-isolation: TRANSACTION_READ_COMMITTED
  flyway:
    locations: classpath:db/mariadb/bank
---
spring:
  config:
    activate:
      on-profile: mariadb & bank-b
  datasource:
    url: jdbc:mariadb://127.0.0.1:3306/bank_b
