package dev.concordat.coordinator.cut;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.GateView;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A request to the leader's {@link CutScheduler}. Other nodes relay it as JSON. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
@JsonSubTypes({
    @JsonSubTypes.Type(value = CutCall.Take.class, name = "take"),
    @JsonSubTypes.Type(value = CutCall.Release.class, name = "release"),
    @JsonSubTypes.Type(value = CutCall.Report.class, name = "report"),
    @JsonSubTypes.Type(value = CutCall.CloseGate.class, name = "close"),
    @JsonSubTypes.Type(value = CutCall.OpenGate.class, name = "open")
})
sealed interface CutCall {

    /** A request that waits for its turn to close the gate. */
    sealed interface Queued extends CutCall {
        List<String> participants();
    }

    /** A validated {@code CutRequest}, with its defaults. */
    record Take(
            List<String> participants,
            Duration timeout,
            CutRequest.@Nullable Pin pin,
            List<GateView> gates,
            @Nullable String restorePoint)
            implements Queued {

        boolean canShareWith(Take other) {
            return isShareable()
                    && other.isShareable()
                    && participants.equals(other.participants)
                    && Objects.equals(pin, other.pin);
        }

        private boolean isShareable() {
            return gates.isEmpty() && restorePoint == null;
        }
    }

    record Release(String reader) implements CutCall {}

    record Report(CutResult result) implements CutCall {}

    record CloseGate(String id, List<String> participants) implements Queued {}

    record OpenGate(String id, @Nullable String token) implements CutCall {}

    /** The leader's response, with at most one field. */
    record Response(
            @Nullable CutView cut,
            @Nullable GateView gate,
            @Nullable String failure) {

        static final Response OK = new Response(null, null, null);

        static Response failed(String reason) {
            return new Response(null, null, reason);
        }
    }
}
