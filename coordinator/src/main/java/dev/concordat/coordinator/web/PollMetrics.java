package dev.concordat.coordinator.web;

import dev.concordat.coordinator.web.request.FilterOrder;
import dev.concordat.protocol.PollRequest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.http.Outcome;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationPredicate;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.observation.ServerRequestObservationContext;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Records polls in {@code http.server.requests} without an observation. That would cost more than parsing the poll, and would
 * end with the servlet, before a deferred response has its status.
 */
@Component
@Order(FilterOrder.POLL_METRICS)
final class PollMetrics extends OncePerRequestFilter implements ObservationPredicate {

    private static final String SAMPLE = Sample.class.getName();

    private final ObjectProvider<MeterRegistry> registry;
    private final String timerName;

    /** The tags that observations get from the configuration. All timers of one name need the same tag keys. */
    private final Map<String, String> commonTags;

    private final Map<Integer, Timer> byStatus = new ConcurrentHashMap<>();

    PollMetrics(ObjectProvider<MeterRegistry> registry, Environment environment) {
        this.registry = registry;
        Binder binder = Binder.get(environment);
        this.timerName = binder.bind("management.observations.http.server.requests.name", String.class)
                .orElseGet(() -> "http.server.requests");
        this.commonTags = binder.bind("management.observations.key-values", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of);
    }

    /** The measurement of one poll. Only the request's thread uses it. */
    final class Sample {

        private final long start = System.nanoTime();
        private boolean deferred;

        /** Leaves it to the caller to {@link #stop} the measurement. */
        void defer() {
            deferred = true;
        }

        void stop(int status) {
            byStatus.computeIfAbsent(status, PollMetrics.this::timer)
                    .record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        }
    }

    /** Returns the measurement of this request. A poll with an unusual path has an observation instead, and none. */
    static Optional<Sample> sampleOf(HttpServletRequest request) {
        return Optional.ofNullable((Sample) request.getAttribute(SAMPLE));
    }

    private Timer timer(int status) {
        Timer.Builder timer = Timer.builder(timerName)
                .tags("error", "none", "exception", "none", "method", "POST", "uri", PollRequest.PATH)
                .tags(
                        "status",
                        Integer.toString(status),
                        "outcome",
                        Outcome.forStatus(status).name());
        commonTags.forEach(timer::tag);
        return timer.register(registry.getObject());
    }

    @Override
    public boolean test(String name, Observation.Context context) {
        HttpServletRequest request = context instanceof ServerRequestObservationContext http ? http.getCarrier() : null;
        return request == null || shouldNotFilter(request);
    }

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        return !request.getRequestURI().equals(PollRequest.PATH)
                || !request.getMethod().equals("POST");
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Sample sample = new Sample();
        request.setAttribute(SAMPLE, sample);
        int status = HttpStatus.INTERNAL_SERVER_ERROR.value();
        try {
            chain.doFilter(request, response);
            status = response.getStatus();
        } finally {
            if (!sample.deferred) {
                sample.stop(status);
            }
        }
    }
}
