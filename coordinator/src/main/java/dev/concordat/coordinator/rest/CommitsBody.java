package dev.concordat.coordinator.rest;

import dev.concordat.protocol.BranchRequest;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/commits}. It has more fields than the protocol's records of the same schema names, which cannot grow.
 *
 * @param requestVotes whether branches may lack their votes
 */
@Schema(name = "CommitsRequest")
record CommitsBody(List<Item> commits, boolean requestVotes) {

    /** One commit. {@code receipts} and {@code traceparent} are the values of a single commit's headers. */
    @Schema(name = "GroupedCommit")
    record Item(
            String transaction,
            List<BranchRequest> branches,
            @Nullable String traceparent,
            @Nullable String receipts) {}
}
