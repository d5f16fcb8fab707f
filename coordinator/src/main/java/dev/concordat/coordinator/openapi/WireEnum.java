package dev.concordat.coordinator.openapi;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.Resolution.VerifiedOutcome;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CancelCause;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WireName;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The keywords of some string fields. The wire records declare these fields as strings, so that an older reader accepts a newer
 * keyword.
 *
 * @param name the name of the schema
 * @param fields each as schema and field, or as operation and query parameter
 */
record WireEnum(String name, List<String> values, List<String> fields) {

    static final List<WireEnum> ALL = List.of(
            of(
                    "TransactionStatus",
                    names(Status.values(), Status::wireName),
                    "TransactionView.status",
                    "searchHistory.status"),
            of(
                    "ListedStatus",
                    Stream.concat(names(Status.values(), Status::wireName).stream(), Stream.of(SagaView.SUSPENDED))
                            .toList(),
                    "list.status"),
            of(
                    "StepState",
                    List.of(
                            "started",
                            "done",
                            "failed",
                            "confirming",
                            "confirmed",
                            "cancelling",
                            "cancelled",
                            BranchState.HAZARD.wireName(),
                            BranchState.RESOLVED.wireName()),
                    "BranchView.stepState"),
            of("ActionResult", names(ActionResult.Kind.values(), ActionResult.Kind::wireName), "ActionView.result"),
            of("Decision", names(Decision.values()), "TransactionView.decision"),
            of("AbortReason", names(AbortReason.values()), "TransactionView.reason", "searchHistory.reason"),
            of("Vote", names(Vote.values()), "BranchView.vote"),
            of("ListedVote", names(Vote.PREPARED, Vote.READ_ONLY), "BranchRequest.vote"),
            of("BranchState", names(BranchState.values(), BranchState::wireName), "BranchView.state"),
            of("BranchKind", List.of(BranchRequest.STEP), "BranchView.kind", "BranchRequest.kind"),
            of(
                    "EventKind",
                    names(TransactionEvent.Kind.values(), TransactionEvent.Kind::wireName),
                    "TimelineEvent.event"),
            of("Outcome", names(Outcome.values()), "BranchOutcome.outcome"),
            of(
                    "CancelKind",
                    List.of(
                            CancelCause.REJECTED,
                            CancelCause.EXPIRED,
                            CancelCause.OPERATOR,
                            CancelCause.FAILED,
                            CancelCause.TURN_FAILED,
                            CancelCause.STEP_FAILED),
                    "CancelCause.kind"),
            of(
                    "VerifiedOutcome",
                    names(VerifiedOutcome.values(), VerifiedOutcome::wireName),
                    "ResolveRequest.outcome",
                    "ActionView.outcome"),
            of(
                    "OrderResult",
                    Stream.of(names(Vote.values()), names(CommitResult.values()), names(AbortResult.values()))
                            .flatMap(List::stream)
                            .distinct()
                            .toList(),
                    "BranchResult.result"),
            of(
                    "OrderAction",
                    List.of("prepare", "commit", "abort", CutOrder.SNAPSHOT, CutOrder.RESTORE_POINT, CutOrder.RELEASE),
                    "PollOrder.action"),
            of("Await", List.of("completion", "decision"), "CommitRequest.await"),
            of("SagaState", List.of(SagaView.RUNNING, SagaView.CANCELLING, SagaView.SUSPENDED), "SagaView.state"),
            of("UndecidedStatus", List.of("active", "unknown", "lost"), "UndecidedTransaction.status"),
            of(
                    "CircuitState",
                    List.of(CircuitState.CLOSED.wireName(), CircuitState.OPEN.wireName()),
                    "ParticipantView.circuit"),
            of("MemberRole", List.of("leader", "follower", "standby"), "MemberView.role"),
            of("SeatRole", List.of("voter", "standby"), "MemberRequest.role"));

    static Optional<WireEnum> ofField(String key) {
        return ALL.stream().filter(each -> each.fields.contains(key)).findFirst();
    }

    private static WireEnum of(String name, List<String> values, String... fields) {
        return new WireEnum(name, values, List.of(fields));
    }

    private static List<String> names(WireName... constants) {
        return names(constants, WireName::wireName);
    }

    private static <E> List<String> names(E[] constants, Function<E, String> wireName) {
        return Stream.of(constants).map(wireName).toList();
    }
}
