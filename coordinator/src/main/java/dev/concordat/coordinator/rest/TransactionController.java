package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.CommitSpec;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.runtime.DeliveryWatch;
import dev.concordat.coordinator.runtime.PendingCall;
import dev.concordat.coordinator.runtime.Requester;
import dev.concordat.coordinator.runtime.SharedVoting;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.LockTable;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.FinishesHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.PreferHeader;
import dev.concordat.protocol.internal.ReceiptTotals;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.protocol.internal.TicketContext;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Begins, commits, aborts and returns transactions. */
@RestController
@RequestMapping("/v1/transactions")
@Tag(name = "Transactions")
final class TransactionController {

    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    private final Coordinator coordinator;
    private final Identifiers identifiers;
    private final BranchRequestConverter branchConverter;
    private final AwaitLimit awaitLimit;
    private final DeliveryWatch deliveryWatch;
    private final DelayedDeliveries delayedDeliveries;
    private final ViewMapper viewMapper;
    private final ClusterId cluster;
    private final Aborts aborts;

    TransactionController(
            Coordinator coordinator,
            Identifiers identifiers,
            BranchRequestConverter branchConverter,
            AwaitLimit awaitLimit,
            DeliveryWatch deliveryWatch,
            DelayedDeliveries delayedDeliveries,
            ViewMapper viewMapper,
            ClusterId cluster,
            Aborts aborts) {
        this.aborts = aborts;
        this.cluster = cluster;
        this.coordinator = coordinator;
        this.deliveryWatch = deliveryWatch;
        this.delayedDeliveries = delayedDeliveries;
        this.identifiers = identifiers;
        this.branchConverter = branchConverter;
        this.awaitLimit = awaitLimit;
        this.viewMapper = viewMapper;
    }

    @PostMapping
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "begin",
            summary = "Begin a transaction with a new id",
            description = "The default timeout is PT60S, and the maximum is the cluster's max-lifetime. A"
                    + " transaction that is not committed in time is aborted. Send the context of the response as the"
                    + " header Concordat-Transaction with each call to a service.")
    @ApiResponse(responseCode = "201", description = "begun; Location is its URL")
    ResponseEntity<BegunView> begin(
            @RequestBody(required = false) @Nullable BeginRequest body, HttpServletRequest http) {
        BeginRequest request = body == null ? new BeginRequest(null, null) : body;
        Duration timeout = effectiveTimeout(request.timeout());
        String ticket = TicketContext.newTicket();
        GlobalTransaction transaction = Rejections.transactionOrThrow(
                coordinator.beginWithTicket(request.name(), request.label(), timeout, ticket, Requesters.of(http)));
        String context = new TicketContext(transaction.id(), cluster.value(), ticket).format();
        return ResponseEntity.created(URI.create("/v1/transactions/" + transaction.id()))
                .body(new BegunView(viewMapper.of(transaction), context));
    }

    @GetMapping("/{id}")
    @AllowedTo({Role.CLIENT, Role.VIEWER})
    @Operation(operationId = "get", summary = "Show a transaction with its branches and its timeline")
    @ApiResponse(responseCode = "200", description = "the transaction")
    TransactionView get(@PathVariable String id, HttpServletRequest http) {
        GlobalTransaction transaction = Rejections.transactionOrThrow(coordinator.find(identifiers.transaction(id)));
        if (!mayRead(Callers.of(http), transaction)) {
            throw Rejections.problem(new Rejection.NotOwner(transaction.id()));
        }
        return viewMapper.of(transaction);
    }

    /** If a called service began a transaction with a lock, its initiator is unknown until the decision. */
    private boolean mayRead(Caller caller, GlobalTransaction transaction) {
        String owner = transaction.header().owner();
        LockTable locks = coordinator.applied().locks();
        boolean unclaimed = owner == null
                && transaction instanceof Active
                && (locks.isHolder(transaction.id()) || locks.isWaiting(transaction.id()));
        return unclaimed ? caller.hasAnyRole(Role.VIEWER) : caller.mayRead(owner);
    }

    @PostMapping("/{id}/commit")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "commit",
            summary = "Decide to commit",
            description = "A caller that has sent the context with its calls gives their number as calls. The"
                    + " transaction commits with exactly that many, or aborts. Any given branches are added to those enlisted; with them, no earlier begin or enlist"
                    + " request is needed. Idempotent: the same body always gets the same response.",
            parameters =
                    @Parameter(
                            name = ReceiptsHeader.NAME,
                            in = ParameterIn.HEADER,
                            description =
                                    "For each held branch, the sum of receipts that its vote must have. With"
                                            + " Prefer: receipts=required, a vote with a sum aborts if its branch is missing here",
                            schema = @Schema(type = "string")))
    @ApiResponse(
            responseCode = "200",
            description = "decided to commit, durably: committed or committing",
            content = @Content(schema = @Schema(implementation = TransactionView.class)))
    Object commit(
            @PathVariable String id,
            @RequestBody(required = false) @Nullable CommitRequest body,
            HttpServletRequest http) {
        CommitRequest request = body == null ? new CommitRequest(null, null, null, null) : body;
        String receipts = String.join(", ", Collections.list(http.getHeaders(ReceiptsHeader.NAME)));
        return beginCommit(id, request, receipts, Requesters.of(http), http, null)
                .await();
    }

    /**
     * Starts a commit without waiting for it.
     *
     * @param http the request that carried the commit, alone or in a batch
     * @param sharedVotes takes the request for the missing votes of a commit in a batch
     */
    PendingCall<Object> beginCommit(
            String id,
            CommitRequest request,
            @Nullable String receipts,
            Requester requester,
            HttpServletRequest http,
            @Nullable Consumer<SharedVoting.Request> sharedVotes) {
        TransactionId transaction = identifiers.transaction(id);
        // A client that sends this header repeats the request for as long as it wants to wait.
        boolean awaitsDelivery = AwaitHeader.COMPLETION.equals(http.getHeader(AwaitHeader.NAME));
        Duration await = awaitsDelivery || "decision".equals(request.await()) ? Duration.ZERO : awaitLimit.duration();
        List<String> preferences = Collections.list(http.getHeaders(PreferHeader.NAME));
        CommitSpec commitSpec = new CommitSpec(
                        transaction,
                        branchConverter.convert(request.branches()),
                        effectiveTimeout(request.timeout()),
                        await)
                .withReceipts(new ReceiptTotals(
                        parseReceipts(receipts), PreferHeader.contains(preferences, PreferHeader.RECEIPTS_REQUIRED)))
                .withCalls(request.calls());
        String finisher = http.getHeader(FinishesHeader.NAME);
        if (awaitsDelivery || !await.isZero()) {
            delayedDeliveries.release(transaction);
        } else if (finisher != null) {
            delayedDeliveries.announce(transaction, finisher);
        }
        PendingCall<Reply> pending = awaitsDelivery
                ? deliveryWatch.watch(transaction, () -> coordinator.beginCommit(commitSpec, requester, sharedVotes))
                : coordinator.beginCommit(commitSpec, requester, sharedVotes);
        Function<GlobalTransaction, Object> view =
                PreferHeader.contains(preferences, PreferHeader.MINIMAL) ? MinimalView::of : viewMapper::of;
        return pending.map(reply -> view.apply(committedOrThrow(
                reply,
                request.calls() == null
                        ? AbortProblems::of
                        : (aborted, reason) -> AbortProblems.forCalls(aborted, reason, request.calls()))));
    }

    static Map<BranchId, Long> parseReceipts(@Nullable String receipts) {
        try {
            return ReceiptsHeader.parse(receipts, null);
        } catch (IllegalArgumentException e) {
            throw Problem.INVALID_REQUEST.because("The header " + ReceiptsHeader.NAME + " is malformed: "
                    + e.getMessage() + ". Send items such as \"1\";sum=\"00000000000000ff\".");
        }
    }

    /**
     * Returns the transaction if the decision is to commit.
     *
     * @throws ProblemException if the commit was rejected or the transaction was aborted
     */
    static GlobalTransaction committedOrThrow(Reply reply) {
        return committedOrThrow(reply, AbortProblems::of);
    }

    private static GlobalTransaction committedOrThrow(
            Reply reply, BiFunction<GlobalTransaction, AbortReason, ProblemException> problem) {
        GlobalTransaction decided = Rejections.transactionOrThrow(reply);
        AbortReason reason = ViewMapper.reasonOf(decided);
        if (reason != null) {
            throw problem.apply(decided, reason);
        }
        return decided;
    }

    @PostMapping("/{id}/abort")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "abort",
            summary = "Decide to abort",
            description =
                    "Durable even for an unknown id: a later commit of that id is rejected. It cannot undo a call that"
                            + " did not participate, such as one to a service without the starter.")
    @ApiResponse(responseCode = "200", description = "decided to abort, durably")
    TransactionView abort(
            @PathVariable String id,
            @RequestBody(required = false) @Nullable AbortRequest body,
            HttpServletRequest http) {
        TransactionId transaction = identifiers.transaction(id);
        AbortRequest request = body == null ? new AbortRequest(null, null) : body;
        return viewMapper.of(
                aborts.abort(transaction, request.reason(), branchConverter.convert(request.branches()), http));
    }

    private Duration effectiveTimeout(@Nullable Duration timeout) {
        Duration max = coordinator.applied().policy().maxLifetime();
        Duration requested = timeout == null ? DEFAULT_TIMEOUT : timeout;
        return requested.compareTo(max) > 0 ? max : requested;
    }
}
