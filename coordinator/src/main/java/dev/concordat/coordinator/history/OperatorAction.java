package dev.concordat.coordinator.history;

import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.data.annotation.Id;
import org.springframework.data.relational.core.mapping.Column;
import org.springframework.data.relational.core.mapping.Table;

/** An operator action as stored in the history. */
@Table("history_action")
record OperatorAction(
        @Id String id,
        @Column("done_at") Instant doneAt,
        String action,
        @Nullable String operator,
        @Column("transaction_id") @Nullable String transaction,
        @Nullable String branch,
        @Nullable String outcome,
        @Nullable String subject,
        @Nullable String reason,
        @Nullable String result,
        @Nullable String detail) {

    private static final String RETRY = "retry";
    private static final String RESOLVE = "resolve";
    private static final Set<String> ON_TRANSACTIONS = Set.of("commit", "abort", RETRY, RESOLVE);

    /** These are recorded before they run. Any other action without a result was recorded because it took effect. */
    private static final Set<String> RECORDED_AHEAD =
            Set.of("seat-voter", "seat-standby", "remove-member", "hand-over", "backup");

    OperatorAction {
        operator = storable(operator);
        subject = storable(subject);
        reason = storable(reason);
        detail = storable(detail);
    }

    /** Replaces NUL, the only character that PostgreSQL cannot store. */
    private static @Nullable String storable(@Nullable String text) {
        return text == null ? null : text.replace('\0', '\uFFFD');
    }

    static OperatorAction of(Effect.OperatorActed acted) {
        Instant at = acted.at().instant();
        return switch (acted.command()) {
            case Command.Retry retry ->
                new OperatorAction(
                                "", at, RETRY, retry.operator(), retry.id().value(), null, null, null, null, null, null)
                        .withDerivedId();
            case Command.Resolve resolve -> {
                Resolution resolution = resolve.resolution();
                yield new OperatorAction(
                                "",
                                at,
                                RESOLVE,
                                resolution.operator(),
                                resolve.id().value(),
                                resolve.branch().value(),
                                resolution.outcome().wireName(),
                                null,
                                resolution.reason(),
                                null,
                                null)
                        .withDerivedId();
            }
            case Command.RecordAction recorded -> of(recorded, at);
        };
    }

    private static OperatorAction of(Command.RecordAction recorded, Instant at) {
        boolean isOnTransaction = ON_TRANSACTIONS.contains(recorded.action());
        ActionResult result = recorded.result();
        OperatorAction action = new OperatorAction(
                result == null ? "" : result.id().value(),
                result == null ? at : result.id().createdAt(),
                recorded.action(),
                recorded.operator(),
                isOnTransaction ? recorded.subject() : null,
                null,
                null,
                isOnTransaction ? null : recorded.subject(),
                recorded.reason(),
                result == null ? null : result.kind().wireName(),
                result == null ? null : result.detail());
        return result == null ? action.withDerivedId() : action;
    }

    /** Returns the record that counts among two with the same id: a result replaces only an unknown one. */
    OperatorAction mergedWith(OperatorAction later) {
        return ActionResult.Kind.UNKNOWN.wireName().equals(result) ? later : this;
    }

    /**
     * Returns a copy with an id derived from the action's time and a digest of its content, so that every node and
     * every retry writes the same id.
     */
    private OperatorAction withDerivedId() {
        String content = String.join("\n", action, "" + operator, "" + transaction, "" + branch, "" + subject);
        byte[] digest = Sha256.newDigest().digest(content.getBytes(StandardCharsets.UTF_8));
        TransactionId derivedId =
                TransactionId.of(doneAt.toEpochMilli(), Arrays.copyOf(digest, TransactionId.RANDOM_BYTES));
        return new OperatorAction(
                derivedId.value(),
                doneAt,
                action,
                operator,
                transaction,
                branch,
                outcome,
                subject,
                reason,
                result,
                detail);
    }

    ActionView view() {
        ActionResult.Kind implied =
                RECORDED_AHEAD.contains(action) ? ActionResult.Kind.UNKNOWN : ActionResult.Kind.DONE;
        return new ActionView(
                id,
                doneAt,
                action,
                operator,
                transaction,
                branch,
                outcome,
                subject,
                reason,
                result == null ? implied.wireName() : result,
                detail);
    }
}
