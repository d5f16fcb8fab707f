package dev.concordat.coordinator.rest;

import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CommitRequest;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link CommitRequest} with the field that the released record has no component for. */
@Schema(name = "CommitRequest")
record CommitBody(
        @Schema(description = "The number of calls that participated and succeeded. A repeated call counts once")
        @Nullable
        Integer calls,

        @Nullable Duration timeout,
        @Nullable List<BranchRequest> branches,
        @Nullable String await) {}
