package dev.concordat.coordinator.heartbeat;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.HeartbeatReport.ReportedAborts;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link SilenceRule} while this node is the leader, and writes its aborts. Thread-safe. */
final class SilenceDetector {

    private static final Logger LOGGER = LoggerFactory.getLogger(SilenceDetector.class);

    private final ReplicatedLog log;
    private final Proposer proposer;
    private final SilenceRule rule = new SilenceRule();
    private final AtomicLong abortCount = new AtomicLong();

    SilenceDetector(ReplicatedLog log, Proposer proposer) {
        this.log = log;
        this.proposer = proposer;
    }

    ReportedAborts receive(RelayedReport relayed) {
        HeartbeatReport report = relayed.report();
        synchronized (rule) {
            long now = System.nanoTime();
            rule.onRelay(relayed.node(), now);
            rule.onReport(report, relayed.principal(), now);
        }
        List<String> aborted = Stream.concat(report.running().stream(), report.held().stream())
                .map(HeartbeatReport.ReportedTransaction::transaction)
                .filter(transaction -> isAborted(transaction, SilenceDetector::isReportedToHolders))
                .distinct()
                .toList();
        return new ReportedAborts(
                aborted,
                aborted.stream()
                        .filter(transaction -> isAborted(transaction, SilenceDetector::isSilence))
                        .toList());
    }

    /**
     * The order for a lost call may reach another instance than its holder, so holders receive requested aborts too. A deadlock's
     * victim must receive its cycle instead.
     */
    private static boolean isReportedToHolders(String detail) {
        return detail.equals(AbortPrefix.REQUESTED.code())
                || AbortPrefix.REQUESTED.isAtStartOf(detail)
                || isSilence(detail);
    }

    private static boolean isSilence(String detail) {
        return AbortPrefix.DEADLINE_PASSED
                .parse(detail)
                .filter(AbortPrefix.INITIATOR_SILENT::isAtStartOf)
                .isPresent();
    }

    private boolean isAborted(String transaction, Predicate<String> hasDetail) {
        return log.applied().table().find(TransactionId.parse(transaction)) instanceof Decided decided
                && decided.timeline().events().stream()
                        .anyMatch(event -> event.kind() == TransactionEvent.Kind.ABORT_DECIDED
                                && hasDetail.test(String.valueOf(event.detail())));
    }

    void check() {
        dueAborts().forEach(this::submit);
    }

    private List<Command.OfTransaction> dueAborts() {
        if (!log.isReadyLeader()) {
            synchronized (rule) {
                rule.onNotLeader();
            }
            return List.of();
        }
        LogStatus status = log.status();
        List<String> members =
                status.members().stream().map(LogStatus.Member::node).toList();
        synchronized (rule) {
            return rule.check(status.term(), members, log.applied(), System.nanoTime());
        }
    }

    private void submit(Command.OfTransaction abort) {
        var unused = proposer.submit(abort).whenComplete((reply, failure) -> {
            if (reply instanceof Reply.Accepted accepted && accepted.changed()) {
                abortCount.incrementAndGet();
                LOGGER.atWarn()
                        .addKeyValue("transaction", abort.id())
                        .addKeyValue(
                                "initiator", accepted.transaction().header().initiator())
                        .addKeyValue("name", accepted.transaction().header().name())
                        .log(
                                accepted.transaction() instanceof Decided
                                        ? "Aborted a transaction because its initiator sent no heartbeat"
                                        : "Cancelled a turn of a saga because its request sent no heartbeat");
            } else if (failure != null) {
                LOGGER.atDebug()
                        .setCause(failure)
                        .addKeyValue("transaction", abort.id())
                        .log("Could not abort the transaction of a silent initiator");
            }
        });
    }

    long abortCount() {
        return abortCount.get();
    }
}
