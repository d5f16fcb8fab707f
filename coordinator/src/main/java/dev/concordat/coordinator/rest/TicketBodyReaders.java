package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.CallReport;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.TicketRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;

/** Parses the bodies of {@link TicketController}. */
@Component
final class TicketBodyReaders implements BodyReaders {

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(
                TicketRequest.class,
                fields -> new TicketRequest(fields.value("ticket", TicketContext::checkTicket)),
                CallReport.class,
                TicketBodyReaders::report);
    }

    private static CallReport report(JsonFields fields) {
        return new CallReport(
                fields.value("ticket", TicketContext::checkTicket),
                fields.value("call", BranchId::new).value(),
                fields.value("participant", ParticipantName::new).value(),
                Objects.requireNonNullElse(TransactionBodyReaders.branches(fields), List.of()),
                fields.optionalRawText("receipts"),
                fields.optionalReason("veto"));
    }

    /** Rejects a report that could add unchecked work to the transaction. */
    static void requireCountable(CallReport report) {
        report.branches().forEach(branch -> check(branch, report));
        Set<String> withReceipt = TransactionController.parseReceipts(report.receipts()).keySet().stream()
                .map(BranchId::value)
                .collect(Collectors.toSet());
        Set<String> held = report.branches().stream()
                .filter(branch -> branch.instance() != null)
                .map(BranchRequest::branch)
                .collect(Collectors.toSet());
        if (report.veto() == null && !held.equals(withReceipt)) {
            throw Problem.INVALID_REQUEST.because(
                    "receipts must have a sum for each held branch, and for no other: report a veto if one is unknown.");
        }
    }

    /** A participant may name another's branch only as part of its own call. A held branch may stem from an earlier one. */
    private static void check(BranchRequest branch, CallReport report) {
        boolean held = branch.instance() != null;
        boolean nested = (branch.branch() + ".").startsWith(report.call() + ".");
        boolean usable = held ? branch.vote() == null : nested && (branch.vote() != null || report.veto() != null);
        if (!usable || branch.callback() != null) {
            throw Problem.INVALID_REQUEST.because("Branch " + branch.branch() + " cannot be reported: give either its"
                    + " instance, or its vote and an id at or below the call's, and no callback.");
        }
    }
}
