package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.protocol.TraceParent;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records decision requests as Micrometer observations and propagates their trace context. Adds no overhead with a
 * no-op registry.
 */
final class ObservedDecisions {

    private static final Logger LOG = LoggerFactory.getLogger(ObservedDecisions.class);
    private static final Set<String> W3C = Set.of(TraceParent.NAME, "tracestate");

    private final ObservationRegistry registry;

    ObservedDecisions(ObservationRegistry registry) {
        this.registry = registry;
    }

    /** One request, which is sent exactly once even if an observation handler fails. */
    private static final class Question {

        private final Function<Map<String, String>, CommitReply> call;
        private boolean asked;
        private @Nullable CommitReply reply;

        private Question(Function<Map<String, String>, CommitReply> call) {
            this.call = call;
        }

        private CommitReply ask(Map<String, String> headers) {
            asked = true;
            CommitReply answer = call.apply(headers);
            reply = answer;
            return answer;
        }
    }

    /**
     * Runs the call in an observation.
     *
     * @param call receives the headers to send
     */
    CommitReply observe(String asked, Function<Map<String, String>, CommitReply> call) {
        if (registry.isNoop()) {
            return call.apply(Map.of());
        }
        Question question = new Question(call);
        try {
            return observed(asked, question);
        } catch (RuntimeException e) {
            CommitReply reply = question.reply;
            if (question.asked && reply == null) {
                throw e;
            }
            // A meter or a tracer failed, which must not affect the result of the request.
            LOG.warn("Could not record the observation of a decision, request={}, problem={}", asked, e.toString());
            return reply == null ? question.ask(Map.of()) : reply;
        }
    }

    private CommitReply observed(String asked, Question question) {
        Map<String, String> headers = new TreeMap<>();
        SenderContext<Map<String, String>> context = new SenderContext<>(ObservedDecisions::send, Kind.CLIENT);
        context.setCarrier(headers);
        context.setRemoteServiceName("concordat-coordinator");
        Observation observation = CoordinatorObservation.DECISION
                .observation(registry, () -> context)
                .lowCardinalityKeyValue(CoordinatorObservation.Key.ASKED.withValue(asked))
                .lowCardinalityKeyValue(CoordinatorObservation.Key.ANSWER.withValue("unknown"));
        return observation.observe(() -> {
            CommitReply reply = question.ask(headers);
            observation.lowCardinalityKeyValue(CoordinatorObservation.Key.ANSWER.withValue(word(reply)));
            return reply;
        });
    }

    /**
     * Sends only the W3C trace headers. Baggage is meant for the services, and may contain values that are illegal in a
     * header.
     */
    private static void send(@Nullable Map<String, String> headers, String name, String value) {
        if (headers != null && W3C.contains(name.toLowerCase(Locale.ROOT))) {
            headers.put(name, value);
        }
    }

    private static String word(CommitReply reply) {
        if (reply instanceof CommitReply.Committed) {
            return "committed";
        }
        if (reply instanceof CommitReply.Aborted) {
            return "aborted";
        }
        return reply instanceof CommitReply.NothingDecided ? "nothing-decided" : "unknown";
    }
}
