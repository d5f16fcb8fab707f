package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.runtime.PendingCall;
import dev.concordat.coordinator.runtime.Requester;
import dev.concordat.coordinator.runtime.SharedVoting;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.BatchItems;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.CommitsResponse;
import dev.concordat.protocol.GroupedAnswer;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OriginHeader;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Commits several transactions of one caller together, so that they share an HTTP request, prepare orders and a log entry. */
@RestController
@Tag(name = "Transactions")
final class CommitsController {

    private static final Executor EXECUTOR =
            task -> Thread.ofVirtual().name("commit").start(task);

    private final TransactionController transactions;
    private final BatchItems batchItems;
    private final AdmissionLimiter admissionLimiter;
    private final SharedVoting voting;

    CommitsController(
            TransactionController transactions,
            BatchItems batchItems,
            AdmissionLimiter admissionLimiter,
            SharedVoting voting) {
        this.voting = voting;
        this.admissionLimiter = admissionLimiter;
        this.transactions = transactions;
        this.batchItems = batchItems;
    }

    @PostMapping("/v1/commits")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "commits",
            summary = "Decide several transactions in one call",
            description = "The transactions are independent. Each result has the status and body that a single"
                    + " commit request with await: decision would return. With"
                    + " the header Concordat-Await the request waits briefly for them. Every branch must have its vote,"
                    + " unless requestVotes is true. The votes of held branches are then requested together. A commit"
                    + " that still lacks a vote after 200 ms gets 503 votes-pending, and must be sent alone.")
    @ApiResponse(responseCode = "200", description = "a result for each commit, in request order")
    CommitsResponse commits(@RequestBody CommitsRequest request, HttpServletRequest http) {
        List<PendingCall<GroupedAnswer>> pending = new ArrayList<>();
        List<SharedVoting.Request> missingVotes = new ArrayList<>();
        List<@Nullable Origin> origins = OriginHeader.read(
                http.getHeader(OriginHeader.NAME), request.commits().size());
        for (GroupedCommit commit : request.commits()) {
            pending.add(begin(
                    commit,
                    origins.get(pending.size()),
                    http,
                    pending.isEmpty(),
                    Boolean.TRUE.equals(request.requestVotes()) ? missingVotes::add : null));
        }
        if (!missingVotes.isEmpty()) {
            admissionLimiter.runWithoutPermits(() -> {
                voting.requestVotes(missingVotes);
                return true;
            });
        }
        List<Supplier<GroupedAnswer>> results = new ArrayList<>();
        boolean allComplete = true;
        for (PendingCall<GroupedAnswer> call : pending) {
            GroupedAnswer result = call.awaitFirstEntry();
            results.add(result == null ? defer(call) : () -> result);
            allComplete &= result != null;
        }
        return new CommitsResponse(
                allComplete ? awaitAll(results) : admissionLimiter.runWithoutPermits(() -> awaitAll(results)));
    }

    private static List<GroupedAnswer> awaitAll(List<Supplier<GroupedAnswer>> results) {
        return results.stream().map(Supplier::get).toList();
    }

    /**
     * Defers the result. The few commits that need more than one entry and a wait run on their own threads, so that
     * they do not delay the other decisions.
     */
    private Supplier<GroupedAnswer> defer(PendingCall<GroupedAnswer> pending) {
        return pending.isInFlight()
                ? pending::await
                : CompletableFuture.supplyAsync(() -> admissionLimiter.runWithExtraPermit(pending::await), EXECUTOR)
                        ::join;
    }

    private PendingCall<GroupedAnswer> begin(
            GroupedCommit commit,
            @Nullable Origin origin,
            HttpServletRequest http,
            boolean first,
            @Nullable Consumer<SharedVoting.Request> sharedVotes) {
        CommitRequest single = new CommitRequest(null, null, commit.branches(), "decision");
        Requester requester = Requesters.of(http, commit.traceparent(), origin);
        return batchItems.begin(
                http,
                first,
                TransactionId.parse(commit.transaction()),
                () -> transactions.beginCommit(
                        commit.transaction(), single, commit.receipts(), requester, http, sharedVotes));
    }
}
