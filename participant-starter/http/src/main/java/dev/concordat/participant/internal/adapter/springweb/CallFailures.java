package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.observation.ClientRequestObservationContext;

/**
 * Reports the failures of {@code RestClient} and {@code RestTemplate} calls that no interceptor can see, such as a body that
 * cannot be converted. It uses the call's observation. Thread-safe.
 */
final class CallFailures implements ObservationHandler<ClientRequestObservationContext> {

    /** The request attribute that holds a call's {@link ApplicationCall}. */
    public static final String ATTRIBUTE = CallFailures.class.getName();

    /** A registry does not reveal its handlers, and many clients share one. */
    private static final Set<ObservationRegistry> OBSERVED = Collections.newSetFromMap(new WeakHashMap<>());

    /** Stands in for {@link ObservationRegistry#NOOP}, which accepts no handler. */
    private static final ObservationRegistry OWN = ObservationRegistry.create();

    static {
        OWN.observationConfig()
                .observationPredicate((name, context) -> BranchScope.current().isPresent());
    }

    private CallFailures() {}

    /** Adds the handler to a client's registry and returns it. For a client without one, returns the starter's. */
    public static ObservationRegistry addTo(ObservationRegistry registry) {
        ObservationRegistry used = registry.equals(ObservationRegistry.NOOP) ? OWN : registry;
        // A second thread must not build its client before the handler is there.
        synchronized (OBSERVED) {
            if (OBSERVED.add(used)) {
                used.observationConfig().observationHandler(new CallFailures());
            }
        }
        return used;
    }

    /** Returns the registry that a client had before {@link #addTo}. */
    public static ObservationRegistry original(ObservationRegistry registry) {
        return registry.equals(OWN) ? ObservationRegistry.NOOP : registry;
    }

    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof ClientRequestObservationContext;
    }

    /** An interceptor above the starter's may fetch a token. Both clients stop the observation on this thread. */
    @Override
    public void onStart(ClientRequestObservationContext context) {
        ClientHttpRequest request = context.getCarrier();
        if (request != null && FallbackInterceptor.isAttached(request)) {
            context.put(OwnRequests.class, OwnRequests.begin());
        }
    }

    @Override
    public void onStop(ClientRequestObservationContext context) {
        if (context.remove(OwnRequests.class) instanceof OwnRequests own) {
            own.close();
        }
        ClientHttpRequest request = context.getCarrier();
        if (request == null || !(request.getAttributes().get(ATTRIBUTE) instanceof ApplicationCall call)) {
            return;
        }
        Throwable failure = context.getError();
        ClientHttpResponse response = context.getResponse();
        try {
            if (failure != null) {
                call.onFailure(failure);
            } else if (response != null) {
                call.onStatus(response.getStatusCode().value());
            }
        } catch (IOException e) {
            call.onFailure(e);
        }
    }
}
