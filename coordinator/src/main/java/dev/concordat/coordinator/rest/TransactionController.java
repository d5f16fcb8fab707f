package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.CommitOrder;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.DeliveryWatch;
import dev.concordat.coordinator.runtime.PendingCall;
import dev.concordat.coordinator.runtime.Requester;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.LockTable;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.time.Duration;
import java.util.stream.Stream;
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
    private final BranchIntake intake;
    private final AwaitLimit awaitLimit;
    private final DeliveryWatch deliveries;
    private final Views views;

    TransactionController(
            Coordinator coordinator,
            Identifiers identifiers,
            BranchIntake intake,
            AwaitLimit awaitLimit,
            DeliveryWatch deliveries,
            Views views) {
        this.coordinator = coordinator;
        this.deliveries = deliveries;
        this.identifiers = identifiers;
        this.intake = intake;
        this.awaitLimit = awaitLimit;
        this.views = views;
    }

    @PostMapping
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "begin",
            summary = "Begin a transaction with a new id",
            description = "The default timeout is PT60S, and the maximum is the cluster's max-lifetime. A"
                    + " transaction that is not committed in time is aborted.")
    @ApiResponse(responseCode = "201", description = "begun; Location is its URL")
    ResponseEntity<TransactionView> begin(
            @RequestBody(required = false) @Nullable BeginRequest body, HttpServletRequest http) {
        BeginRequest request = body == null ? new BeginRequest(null, null) : body;
        Duration timeout = orDefault(request.timeout());
        GlobalTransaction begun =
                Rejections.transaction(coordinator.begin(request.name(), timeout, Requesters.of(http)));
        return ResponseEntity.created(URI.create("/v1/transactions/" + begun.id()))
                .body(views.of(begun));
    }

    @GetMapping("/{id}")
    @AllowedTo({Role.CLIENT, Role.VIEWER})
    @Operation(operationId = "get", summary = "Show a transaction with its branches and its timeline")
    @ApiResponse(responseCode = "200", description = "the transaction")
    TransactionView get(@PathVariable String id, HttpServletRequest http) {
        GlobalTransaction found = Rejections.transaction(coordinator.find(identifiers.transaction(id)));
        if (!mayRead(Callers.of(http), found)) {
            throw Rejections.problem(new Rejection.NotOwner(found.id()));
        }
        return views.of(found);
    }

    /** If a called service began a transaction with a lock, its initiator is unknown until the decision. */
    private boolean mayRead(Caller caller, GlobalTransaction transaction) {
        String owner = transaction.header().owner();
        LockTable locks = coordinator.applied().locks();
        boolean unclaimed = owner == null
                && transaction instanceof Active
                && (locks.isHolder(transaction.id()) || locks.isWaiting(transaction.id()));
        return unclaimed ? caller.hasAny(Role.VIEWER) : caller.mayRead(owner);
    }

    @PostMapping("/{id}/commit")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "commit",
            summary = "Decide to commit",
            description = "The given branches are added to those enlisted; with them, no earlier begin or enlist"
                    + " request is needed. Idempotent: the same body always gets the same response.")
    @ApiResponse(responseCode = "200", description = "decided to commit, durably: committed or committing")
    TransactionView commit(
            @PathVariable String id,
            @RequestBody(required = false) @Nullable CommitRequest body,
            HttpServletRequest http) {
        CommitRequest request = body == null ? new CommitRequest(null, null, null) : body;
        return beginCommit(id, request, Requesters.of(http), http).end();
    }

    /**
     * Starts a commit without waiting for it.
     *
     * @param http the request that carried the commit, alone or in a batch
     */
    PendingCall<TransactionView> beginCommit(
            String id, CommitRequest request, Requester asker, HttpServletRequest http) {
        TransactionId transaction = identifiers.transaction(id);
        // A client that sends this header repeats the request for as long as it wants to wait. Older versions need the
        // wait in the body.
        boolean isWatched = AwaitHeader.COMPLETION.equals(http.getHeader(AwaitHeader.NAME));
        Duration await = isWatched || "decision".equals(request.await()) ? Duration.ZERO : awaitLimit.duration();
        CommitOrder order =
                new CommitOrder(transaction, intake.accept(request.branches()), orDefault(request.timeout()), await);
        PendingCall<Reply> begun = isWatched
                ? deliveries.watch(transaction, () -> coordinator.beginCommit(order, asker))
                : coordinator.beginCommit(order, asker);
        return begun.map(reply -> views.of(committed(reply)));
    }

    /**
     * Returns the transaction if the decision is to commit.
     *
     * @throws ProblemException if the commit was rejected or the transaction was aborted
     */
    static GlobalTransaction committed(Reply reply) {
        GlobalTransaction decided = Rejections.transaction(reply);
        AbortReason reason = Views.reasonOf(decided);
        if (reason != null) {
            throw aborted(decided, reason);
        }
        return decided;
    }

    static ProblemException aborted(GlobalTransaction decided, AbortReason reason) {
        return Problem.TRANSACTION_ABORTED
                .because(advice(decided, reason))
                .of(decided.id())
                .withReason(reason);
    }

    @PostMapping("/{id}/abort")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "abort",
            summary = "Decide to abort",
            description = "Durable even for an unknown id: a later commit of that id is rejected.")
    @ApiResponse(responseCode = "200", description = "decided to abort, durably")
    TransactionView abort(
            @PathVariable String id,
            @RequestBody(required = false) @Nullable AbortRequest body,
            HttpServletRequest http) {
        TransactionId transaction = identifiers.transaction(id);
        AbortRequest request = body == null ? new AbortRequest(null, null) : body;
        return views.of(Rejections.transaction(coordinator.abort(
                transaction, request.reason(), intake.accept(request.branches()), Requesters.of(http))));
    }

    private Duration orDefault(@Nullable Duration timeout) {
        Duration longest = coordinator.applied().policy().maxLifetime();
        Duration wanted = timeout == null ? DEFAULT_TIMEOUT : timeout;
        return wanted.compareTo(longest) > 0 ? longest : wanted;
    }

    private static String advice(GlobalTransaction aborted, AbortReason reason) {
        String next = "none of its work will take effect; do the work again in a new transaction.";
        return switch (reason) {
            case VOTE_REFUSED -> "A participant refused: " + next;
            case PARTICIPANT_UNREACHABLE -> "A participant could not be reached for its vote: " + next;
            case PREPARE_TIMEOUT -> "A participant gave no usable vote in time: " + next;
            case DEADLINE_PASSED -> "Its deadline had passed: " + next;
            case REQUESTED -> "An abort was requested earlier: " + next;
            case IN_DOUBT_INQUIRY -> "A participant timed out waiting for the commit: " + next;
            case DEADLOCK -> "It was chosen as the victim of a " + deadlockOf(aborted) + ": " + next;
        };
    }

    /** Returns the detail of the decision, which starts with the reason and describes the cycle. A summary has none. */
    private static String deadlockOf(GlobalTransaction aborted) {
        return aborted.timeline().events().stream()
                .filter(event -> event.kind() == TransactionEvent.Kind.ABORT_DECIDED)
                .flatMap(event -> Stream.ofNullable(event.detail()))
                .findFirst()
                .orElse(AbortReason.DEADLOCK.wireName());
    }
}
