package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.SharedOrphanedBranches;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.request.Identifiers;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Lists the branches that were rolled back because a commit omitted them. */
@RestController
@Tag(name = "Transactions")
final class UnlistedController {

    private final SharedOrphanedBranches orphans;
    private final Identifiers identifiers;

    UnlistedController(SharedOrphanedBranches orphans, Identifiers identifiers) {
        this.orphans = orphans;
        this.identifiers = identifiers;
    }

    @GetMapping("/v1/transactions/{id}/unlisted")
    @AllowedTo(Role.VIEWER)
    @Operation(
            operationId = "unlisted",
            summary = "List the branches that were rolled back because the commit omitted them",
            description = "A branch appears once its participant has inquired about it. The nodes keep the last 10,000"
                    + " in memory, so an empty list proves nothing.")
    @ApiResponse(responseCode = "200", description = "the known branches")
    SharedOrphanedBranches.UnlistedList unlisted(@PathVariable String id) {
        return orphans.of(identifiers.transaction(id));
    }
}
