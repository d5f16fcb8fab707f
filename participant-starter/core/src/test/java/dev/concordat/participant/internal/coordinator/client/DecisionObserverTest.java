package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that requests to the coordinators carry the application's trace. Uses OpenTelemetry without an exporter. */
class DecisionObserverTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final TransactionId ID = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");

    private final StubCoordinator coordinator = new StubCoordinator();
    private final ObservationRegistry registry = ObservationRegistry.create();
    private final CoordinatorClient client = new CoordinatorClient(
            TestClients.settings(List.of(URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET), registry);

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private void trace() {
        // Without a processor, OpenTelemetry creates no spans.
        Tracer otel = SdkTracerProvider.builder()
                .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
                .build()
                .get("test");
        OtelTracer tracer = new OtelTracer(otel, new OtelCurrentTraceContext(), event -> {});
        OtelPropagator propagator =
                new OtelPropagator(ContextPropagators.create(W3CTraceContextPropagator.getInstance()), otel);
        registry.observationConfig()
                .observationHandler(new FirstMatchingCompositeObservationHandler(
                        new PropagatingSenderTracingObservationHandler<>(tracer, propagator),
                        new DefaultTracingObservationHandler(tracer)));
    }

    @Test
    void decisionIsPartOfTheCallersTrace() {
        trace();

        String traceId = Objects.requireNonNull(Observation.createNotStarted("business", registry)
                .observe(() -> {
                    assertThat(client.commit(ID, List.of(), BUDGET, BUDGET, true, null))
                            .isEqualTo(new CommitReply.Committed(true));
                    client.abort(ID, "changed my mind", List.of(), BUDGET);
                    return Span.current().getSpanContext().getTraceId();
                }));

        assertThat(coordinator.requests())
                .hasSize(2)
                .allSatisfy(request -> assertThat(
                                TraceParent.parse(request.traceparent()).traceId())
                        .isEqualTo(traceId));
    }

    @Test
    void sendsNoTraceHeaderWithoutTracing() {
        client.commit(ID, List.of(), BUDGET, BUDGET, true, null);

        assertThat(coordinator.requests())
                .allSatisfy(request -> assertThat(request.traceparent()).isEqualTo("null"));
    }

    private void handle(Consumer<SenderContext<?>> onStart, Consumer<SenderContext<?>> onStop) {
        registry.observationConfig().observationHandler(new ObservationHandler<SenderContext<?>>() {
            @Override
            public void onStart(SenderContext<?> context) {
                onStart.accept(context);
            }

            @Override
            public void onStop(SenderContext<?> context) {
                onStop.accept(context);
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SenderContext;
            }
        });
    }

    private static <C> void send(SenderContext<C> context, String name, String value) {
        context.getSetter().set(Objects.requireNonNull(context.getCarrier()), name, value);
    }

    /** Baggage concerns only the services, and may contain values that are invalid in a header. */
    @Test
    void baggageIsNotSent() {
        handle(context -> send(context, "baggage", "customer=\u0141ukasz"), context -> {});
        handle(context -> send(context, "tracestate", "vendor=1"), context -> {});
        Map<String, String> sent = new HashMap<>();

        new DecisionObserver(registry).observe("commit", headers -> {
            sent.putAll(headers);
            return new CommitReply.Committed(true);
        });

        assertThat(sent).containsOnlyKeys("tracestate");
    }

    @Test
    void failingObservationHandlerDoesNotChangeTheOutcome() {
        handle(context -> {}, context -> {
            throw new IllegalStateException("no room for another meter");
        });

        assertThat(client.commit(ID, List.of(), BUDGET, BUDGET, true, null)).isEqualTo(new CommitReply.Committed(true));
        assertThat(coordinator.requests()).as("asked once").hasSize(1);
    }

    @Test
    void observationThatFailsToStartDoesNotBlockTheRequest() {
        handle(
                context -> {
                    throw new IllegalStateException("no tracer");
                },
                context -> {});

        assertThat(client.commit(ID, List.of(), BUDGET, BUDGET, true, null)).isEqualTo(new CommitReply.Committed(true));
    }

    @Test
    void timerRecordsTheRequestAndItsResult() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        registry.observationConfig()
                .observationHandler(
                        DefaultMeterObservationHandler.builder(meters).build());

        client.commit(ID, List.of(), BUDGET, BUDGET, true, null);

        assertThat(meters.get("concordat.decision")
                        .tags("asked", "commit", "answer", "committed")
                        .timer()
                        .count())
                .isEqualTo(1);
    }
}
