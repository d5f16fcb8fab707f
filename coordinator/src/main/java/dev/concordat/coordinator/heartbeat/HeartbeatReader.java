package dev.concordat.coordinator.heartbeat;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.Durations;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.stereotype.Component;

/** Reads the body of a heartbeat report. */
@Component
final class HeartbeatReader implements BodyReaders {

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(HeartbeatReport.class, HeartbeatReader::report);
    }

    private static HeartbeatReport report(JsonFields fields) {
        return new HeartbeatReport(
                entries(fields, "running", HeartbeatReport.MAX_RUNNING),
                entries(fields, "held", HeartbeatReport.MAX_HELD));
    }

    private static List<HeartbeatReport.ReportedTransaction> entries(JsonFields fields, String field, int limit) {
        List<HeartbeatReport.ReportedTransaction> entries = fields.list(field, HeartbeatReader::entry);
        if (entries.size() > limit) {
            throw Problem.TOO_LARGE.because(
                    "The field " + field + " has at most " + limit + " items: send several reports.");
        }
        return entries;
    }

    private static HeartbeatReport.ReportedTransaction entry(JsonFields fields) {
        int nodes = fields.index("nodes", HeartbeatTerms.MAX_NODES + 1);
        return new HeartbeatReport.ReportedTransaction(
                fields.value("transaction", TransactionId::parse).value(),
                fields.value("timeout", text -> timeout(text, nodes)),
                nodes,
                fields.optionalValue("initiator", DisplayNames::of),
                fields.optionalValue("name", DisplayNames::of));
    }

    private static Duration timeout(String text, int nodes) {
        return new HeartbeatTerms(Durations.parse(text), nodes).timeout();
    }
}
