# Defaults of a coordinator node. Every value can be set by a flag, an environment variable or a file of your own.
server:
  address: 127.0.0.1
  port: 8700
  shutdown: graceful
  server-header: ""
  tomcat:
    # 4,096 each for polls, for requests that wait for locks, and for everything else.
    max-connections: 12288
    # A burst of new connections must not make the kernel drop those of other clients.
    accept-count: 4096
    # Participants and initiators keep their connections; the default closes them after 100 requests.
    max-keep-alive-requests: -1
    keep-alive-timeout: 60s
    # A client that stalls in the middle of a request holds that request's memory for this long.
    connection-timeout: 10s
    # Each request processor takes 100 KB; this many are cached for reuse.
    processor-cache: 100
    # Read the rest of a rejected body, so that the client receives the response.
    max-swallow-size: 16MB
  error:
    include-stacktrace: never
    include-message: never

spring:
  servlet:
    multipart:
      enabled: false
  application:
    name: concordat-coordinator
  main:
    banner-mode: "off"
    log-startup-info: false
  threads:
    virtual:
      enabled: true
  # The coordinator has no aspects, so there is no need to scan for them.
  aop:
    auto: false
  lifecycle:
    timeout-per-shutdown-phase: 10s
  jackson:
    default-property-inclusion: non_null
  mvc:
    formcontent:
      filter:
        enabled: false

management:
  endpoints:
    web:
      discovery:
        enabled: false
      exposure:
        include: health, info, prometheus
    access:
      default: read-only
  endpoint:
    health:
      show-details: always
      probes:
        enabled: true
      group:
        readiness:
          include: readinessState, log
        liveness:
          include: livenessState, stuck

springdoc:
  packages-to-scan: dev.concordat.coordinator.rest, dev.concordat.coordinator.cluster, dev.concordat.coordinator.history,
    dev.concordat.coordinator.deadlock, dev.concordat.coordinator.cut, dev.concordat.coordinator.heartbeat,
    dev.concordat.coordinator.listeners
  default-produces-media-type: application/json
  default-consumes-media-type: application/json
  swagger-ui:
    path: /swagger-ui

logging:
  pattern:
    console: "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} : %msg %kvp%n%ex"
  level:
    root: warn
    dev.concordat: info
    # Logs two warnings that the API documentation is enabled, which is intended.
    org.springdoc: error
    # These would print a start failure a second time, and not as one paragraph.
    org.springframework.boot.diagnostics.LoggingFailureAnalysisReporter: "off"
    org.springframework.boot.autoconfigure.logging.ConditionEvaluationReportLogger: "off"
    org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext: "off"
    org.springframework.boot.SpringApplication: "off"
    org.springframework.boot.tomcat.servlet: "off"
    org.apache.ratis.util.LifeCycle: "off"
    # Logs a stack trace for every connection attempt. The node reports a failing registry once.
    org.apache.zookeeper: "off"
    # Warns that client certificates can be requested only in the initial handshake, which is when the node requests
    # them.
    org.apache.tomcat.util.net.SSLUtilBase: error
    # Logs every five seconds that a node is down, which the cluster view and its metrics also show.
    org.apache.ratis.grpc.server.GrpcLogAppender: error
    # Warns at each reconnection to a node that is unreachable.
    org.apache.ratis.grpc.GrpcUtil: error
    # Logs several stack traces a second while a node has no DNS record, as a stopped container or pod has none.
    org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl: error
