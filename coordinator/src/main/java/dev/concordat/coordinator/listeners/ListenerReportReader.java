package dev.concordat.coordinator.listeners;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ListenerReport;
import dev.concordat.protocol.internal.ListenerReport.ListeningCall;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.stereotype.Component;

/** Reads the body of a report about listeners. */
@Component
final class ListenerReportReader implements BodyReaders {

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(
                ListenerReport.class,
                fields -> new ListenerReport(calls(fields, "finished"), calls(fields, "awaited")));
    }

    private static List<ListeningCall> calls(JsonFields fields, String field) {
        List<ListeningCall> calls = fields.list(
                field,
                call -> new ListeningCall(
                        call.value("transaction", TransactionId::parse).value(),
                        call.value("branch", BranchId::new).value()));
        if (calls.size() > ListenerReport.MAX_CALLS) {
            throw Problem.TOO_LARGE.because("The field " + field + " has at most " + ListenerReport.MAX_CALLS
                    + " items: send several reports.");
        }
        return calls;
    }
}
