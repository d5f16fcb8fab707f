package dev.concordat.coordinator.rest;

import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TimelineEvent;
import dev.concordat.protocol.TransactionView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link TransactionView} with the fields that the released record has no components for. */
@Schema(name = "TransactionView")
public record TransactionDetails(
        String transaction,
        @Nullable String name,

        @Schema(description = "The service that began the transaction, if it is known") @Nullable
        String initiator,

        String status,
        @Nullable String decision,
        @Nullable String reason,

        @Schema(description = "What went wrong, in one sentence for people. Present with reason") @Nullable
        String cause,

        Instant createdAt,
        @Nullable Instant deadline,
        @Nullable Instant decidedAt,
        @Nullable Instant completedAt,
        List<BranchView> branches,
        List<TimelineEvent> timeline,
        @Nullable Boolean summary,
        @Nullable String trace,
        @Nullable Boolean saga) {}
