package dev.concordat.coordinator.web;

import io.micrometer.core.instrument.binder.http.Outcome;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.observation.MeterObservationHandler;
import io.micrometer.observation.Observation;
import jakarta.servlet.http.HttpServletRequest;
import java.util.function.IntConsumer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.http.server.observation.ServerHttpObservationDocumentation.LowCardinalityKeyNames;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.ServerHttpObservationFilter;

/** Makes {@code http.server.requests} record a deferred response with its own status and duration, instead of the servlet's. */
@Component
final class DeferredRequestMetrics implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DefaultMeterObservationHandler meters ? new Handler(meters) : bean;
    }

    /** The measurement of one deferred response. Only the request's thread uses it. */
    static final class Sample {

        private IntConsumer recorder = status -> {};

        /** Keeps the request's timers running until {@link #stop}. */
        void attachTo(HttpServletRequest request) {
            ServerHttpObservationFilter.findObservationContext(request)
                    .ifPresent(context -> context.put(Sample.class, this));
        }

        void stop(int status) {
            recorder.accept(status);
        }
    }

    private record Handler(DefaultMeterObservationHandler meters)
            implements MeterObservationHandler<Observation.Context> {

        @Override
        public void onStart(Observation.Context context) {
            meters.onStart(context);
        }

        @Override
        public void onEvent(Observation.Event event, Observation.Context context) {
            meters.onEvent(event, context);
        }

        @Override
        public void onStop(Observation.Context context) {
            Sample sample = context.get(Sample.class);
            if (sample == null) {
                meters.onStop(context);
            } else {
                sample.recorder = status -> meters.onStop(context.addLowCardinalityKeyValue(
                                LowCardinalityKeyNames.STATUS.withValue(Integer.toString(status)))
                        .addLowCardinalityKeyValue(Outcome.forStatus(status).asKeyValue()));
            }
        }
    }
}
