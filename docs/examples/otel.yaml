# Configures the OpenTelemetry Java agent for a service with the starter; tested with agent 2.34.0.
# Each decision becomes a span, but the trace does not continue into the coordinators. The class below is internal and
# the sampler is experimental, so compare your copy with this file when you upgrade the starter or the agent.
file_format: "1.2"
resource:
  attributes:
    - name: service.name
      value: orders
propagator:
  composite:
    - tracecontext:
    - baggage:
tracer_provider:
  processors:
    - batch:
        exporter:
          console:                       # replace with your exporter
  sampler:
    parent_based:
      root:
        composite/development:
          rule_based:
            rules:
              - attribute_patterns: {key: db.system, included: ["*"]}
                sampler: {always_off: {}}
              - attribute_patterns: {key: db.system.name, included: ["*"]}
                sampler: {always_off: {}}
              - sampler: {always_on: {}}
instrumentation/development:
  java:
    methods:
      include:
        - class: dev.concordat.participant.internal.coordinator.client.CoordinatorClient
          methods:
            - {name: commit, span_kind: CLIENT}
            - {name: abort, span_kind: CLIENT}
