package dev.concordat.coordinator.web.problem;

import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The body of every error response.
 *
 * @param type the URI of the documentation page; ends in the slug
 * @param detail what happened, and what the caller should do next
 * @param transaction present if the error concerns a transaction
 * @param reason wire form of an {@link dev.concordat.protocol.AbortReason}, with {@code transaction-aborted}
 * @param history the transaction's path in the history, with {@code outcome-forgotten} if a history is kept
 */
record ProblemView(
        URI type,
        String title,
        int status,
        String detail,
        @Nullable String transaction,
        @Nullable String reason,
        @Nullable String history) {}
