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
                fields.text("instance", Texts.MAX_NAME),
                requireWithinLimit(fields.optionalList("waits", WaitsReader::readWait)),
                requireWithinLimit(fields.optionalList("holds", WaitsReader::hold)),
                fields.optionalText("after", Texts.MAX_NAME));
    }

    private static WaitsRequest.Wait readWait(JsonFields fields) {
        return new WaitsRequest.Wait(
                transaction(fields),
                fields.optionalValue("branch", id -> new BranchId(id).value()),
                fields.text("wait", Texts.MAX_NAME),
                fields.object("holder", WaitsReader::holder),
                fields.optionalText("cluster", Texts.MAX_NAME),
                fields.optionalReason("tables"));
    }

    private static WaitsRequest.Holder holder(JsonFields fields) {
        String server = fields.optionalText("server", Texts.MAX_NAME);
        return server != null
                ? new WaitsRequest.Holder(null, null, null, server, pid(fields))
                : new WaitsRequest.Holder(
                        transaction(fields),
                        fields.optionalValue("branch", id -> new BranchId(id).value()),
                        fields.optionalValue("participant", name -> new ParticipantName(name).value()),
                        null,
                        null);
    }

    private static WaitsRequest.Hold hold(JsonFields fields) {
        return new WaitsRequest.Hold(transaction(fields), fields.text("server", Texts.MAX_NAME), pid(fields));
    }

    private static String transaction(JsonFields fields) {
        return fields.value("transaction", TransactionId::parse).value();
    }

    private static int pid(JsonFields fields) {
        return fields.index("pid", Integer.MAX_VALUE);
    }

    private static <T> List<T> requireWithinLimit(@Nullable List<T> items) {
        if (items != null && items.size() > WaitsRequest.MAX_ITEMS) {
            throw Problem.TOO_LARGE.because("A report has at most " + WaitsRequest.MAX_ITEMS
                    + " waits and as many holds: leave out the newest.");
        }
        return Objects.requireNonNullElse(items, List.of());
    }
}
