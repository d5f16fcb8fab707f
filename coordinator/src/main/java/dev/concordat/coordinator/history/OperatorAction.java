package dev.concordat.coordinator.history;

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
        @Nullable String reason) {

    private static final String RETRY = "retry";
    private static final String RESOLVE = "resolve";
    private static final Set<String> DECISIONS = Set.of("commit", "abort");

    OperatorAction {
        operator = storable(operator);
        subject = storable(subject);
        reason = storable(reason);
    }

    /** Replaces NUL, the only character that PostgreSQL cannot store. */
    private static @Nullable String storable(@Nullable String text) {
        return text == null ? null : text.replace('\0', '\uFFFD');
    }

    static OperatorAction of(Effect.OperatorActed acted) {
        Instant at = acted.at().instant();
        OperatorAction withoutId =
                switch (acted.command()) {
                    case Command.Retry retry ->
                        new OperatorAction(
                                "", at, RETRY, retry.operator(), retry.id().value(), null, null, null, null);
                    case Command.Resolve resolve -> {
                        Resolution resolution = resolve.resolution();
                        String transaction = resolve.id().value();
                        String branch = resolve.branch().value();
                        String outcome = resolution.outcome().wireName();
                        yield new OperatorAction(
                                "",
                                at,
                                RESOLVE,
                                resolution.operator(),
                                transaction,
                                branch,
                                outcome,
                                null,
                                resolution.reason());
                    }
                    case Command.RecordAction other -> {
                        // An operator's decision on another principal's transaction arrives this way, with the
                        // transaction as its subject.
                        boolean isDecision = DECISIONS.contains(other.action());
                        yield new OperatorAction(
                                "",
                                at,
                                other.action(),
                                other.operator(),
                                isDecision ? other.subject() : null,
                                null,
                                null,
                                isDecision ? null : other.subject(),
                                other.reason());
                    }
                };
        return withoutId.withDerivedId();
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
                derivedId.value(), doneAt, action, operator, transaction, branch, outcome, subject, reason);
    }

    ActionView view() {
        return new ActionView(id, doneAt, action, operator, transaction, branch, outcome, subject, reason);
    }
}
