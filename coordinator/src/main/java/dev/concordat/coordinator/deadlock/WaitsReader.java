package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.WaitsRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads and validates the body of {@code POST /v1/waits}. */
@Component
final class WaitsReader implements BodyReaders {

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(WaitsRequest.class, WaitsReader::report);
    }

    private static WaitsRequest report(JsonFields fields) {
        return new WaitsRequest(
                fields.value("participant", ParticipantName::new).value(),
                fields.text("source", Texts.MAX_NAME),
                limited(fields.optionalList("waits", WaitsReader::waiting)),
                limited(fields.optionalList("holds", WaitsReader::hold)));
    }

    private static WaitsRequest.Wait waiting(JsonFields fields) {
        WaitsRequest.Wait wait = new WaitsRequest.Wait(
                fields.text("id", Texts.MAX_NAME),
                fields.value("transaction", TransactionId::parse).value(),
                fields.optionalText("cluster", Texts.MAX_NAME),
                fields.optionalReason("tables"),
                fields.optionalValue("holder", id -> TransactionId.parse(id).value()),
                fields.optionalValue("holderBranch", id -> new BranchId(id).value()),
                fields.optionalValue("holderParticipant", name -> new ParticipantName(name).value()),
                fields.optionalText("session", Texts.MAX_NAME));
        if ((wait.holder() == null) == (wait.session() == null)) {
            throw Problem.INVALID_REQUEST.because("Each wait must have either a holder or a session.");
        }
        return wait;
    }

    private static WaitsRequest.Hold hold(JsonFields fields) {
        return new WaitsRequest.Hold(
                fields.value("transaction", TransactionId::parse).value(), fields.text("session", Texts.MAX_NAME));
    }

    private static <T> List<T> limited(@Nullable List<T> items) {
        if (items != null && items.size() > WaitsRequest.MAX_ITEMS) {
            throw Problem.TOO_LARGE.because("A report has at most " + WaitsRequest.MAX_ITEMS
                    + " waits and as many holds: leave out the newest.");
        }
        return Objects.requireNonNullElse(items, List.of());
    }
}
