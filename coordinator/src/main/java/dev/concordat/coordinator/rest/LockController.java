package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.action.OperatorActionLog;
import dev.concordat.coordinator.action.Operators;
import dev.concordat.coordinator.heartbeat.HeartbeatRelay;
import dev.concordat.coordinator.runtime.LockService;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.web.ClientConnection;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.coordinator.web.request.Parameters;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.LockView;
import dev.concordat.protocol.LocksView;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TimedLockRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionLocksRequest;
import dev.concordat.protocol.TransactionLocksView;
import dev.concordat.protocol.internal.HeartbeatTerms;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Acquires, renews, releases and shows locks. */
@RestController
@Tag(name = "Locks")
final class LockController {

    private static final Pattern TOKEN = Pattern.compile("[0-9]{1,18}");
    private static final int DEFAULT_PAGE = 50;
    private static final int MAX_PAGE = 500;

    /** A page ends early once it lists this many waiters, which bounds the size of the response. */
    private static final int MAX_WAITERS_PER_PAGE = 8_192;

    private final LockService locks;
    private final Identifiers identifiers;
    private final HeartbeatRelay heartbeats;
    private final OperatorActionLog actionLog;

    LockController(LockService locks, Identifiers identifiers, HeartbeatRelay heartbeats, OperatorActionLog actionLog) {
        this.actionLog = actionLog;
        this.heartbeats = heartbeats;
        this.locks = locks;
        this.identifiers = identifiers;
    }

    @PutMapping("/v1/transactions/{id}/locks")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(
            operationId = "acquireTransactionLocks",
            summary = "Acquire locks until the transaction has finished",
            description = "All or none, re-entrant, in order of arrival. Without wait, the request does not queue. It"
                    + " begins an unknown transaction, even if the locks are held.")
    @ApiResponse(responseCode = "200", description = "the transaction holds all of these locks")
    TransactionLocksView acquireForTransaction(
            @PathVariable String id, @RequestBody TransactionLocksRequest request, HttpServletRequest http) {
        TransactionId transaction = identifiers.transaction(id);
        Duration timeout = Objects.requireNonNullElse(request.timeout(), TransactionController.DEFAULT_TIMEOUT);
        Command.Begin begin = new Command.Begin(
                        transaction, request.name(), timeout, ownerOf(request, transaction, http))
                .withOrigin(Requesters.of(http).origin());
        List<LockName> names = request.names().stream().map(LockName::new).toList();
        recordHeartbeatTerms(transaction, http);
        Reply reply = locks.acquire(
                new LockOperation.AcquireForTransaction(begin, names, orZero(request.maxWait())),
                () -> ClientConnection.isClosed(http));
        LockViews views = views(http);
        List<LockView> granted = LockProblems.locksOrThrow(reply, views).stream()
                .map(views::granted)
                .toList();
        GlobalTransaction stored = views.state().table().find(transaction);
        LogTime deadline = stored == null ? null : stored.header().deadline();
        return new TransactionLocksView(
                transaction.value(),
                Objects.requireNonNullElse(deadline, views.state().now()).instant(),
                granted);
    }

    private void recordHeartbeatTerms(TransactionId transaction, HttpServletRequest http) {
        String header = http.getHeader(HeartbeatTerms.HEADER);
        if (header != null) {
            HeartbeatTerms terms =
                    Identifiers.parse("the header " + HeartbeatTerms.HEADER, header, HeartbeatTerms::parseHeader);
            heartbeats.onLockRequest(transaction, terms, principal(http));
        }
    }

    /**
     * Returns null for a callee, and for an operator acting on a known transaction. Like an enlistment by a participant,
     * their requests neither check nor set the owner.
     */
    private @Nullable String ownerOf(TransactionLocksRequest request, TransactionId id, HttpServletRequest http) {
        Caller caller = Callers.of(http);
        if (request.participant() != null) {
            Requesters.participant(http, new ParticipantName(request.participant()));
            return null;
        }
        boolean exempt = !caller.hasAnyRole(Role.CLIENT)
                || (caller.isOperator() && locks.applied().table().find(id) != null);
        return exempt ? null : principal(http);
    }

    @PutMapping("/v1/locks/{name}")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(
            operationId = "acquireLock",
            summary = "Acquire or renew a timed lock",
            description = "The ttl starts at the grant or the renewal. With token, the request only renews.")
    @ApiResponse(responseCode = "200", description = "the lock with its fencing token")
    LockView acquire(@PathVariable String name, @RequestBody TimedLockRequest request, HttpServletRequest http) {
        LockName lock = lockName(name);
        LockHolder.Timed holder = new LockHolder.Timed(request.holder(), principal(http));
        Reply reply = request.token() == null
                ? locks.acquire(
                        new LockOperation.AcquireTimed(lock, holder, request.ttl(), orZero(request.maxWait())),
                        () -> ClientConnection.isClosed(http))
                : locks.apply(new LockOperation.Renew(lock, holder, request.token(), request.ttl()));
        LockViews views = views(http);
        return views.granted(LockProblems.locksOrThrow(reply, views).getFirst());
    }

    @DeleteMapping("/v1/locks/{name}")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(operationId = "releaseLock", summary = "Release a timed lock by its token")
    @ApiResponse(responseCode = "204", description = "released, or already free")
    void release(@PathVariable String name, @RequestParam @Nullable String token, HttpServletRequest http) {
        LockName lock = lockName(name);
        long current =
                Identifiers.parse("the query parameter token", token == null ? "" : token, LockController::token);
        LockOperation.Release release = new LockOperation.Release(
                lock, current, principal(http), Requesters.of(http).operator());
        if (Operators.intervenes(http, null, true)) {
            releaseAsOperator(release, http);
        } else {
            LockProblems.locksOrThrow(locks.apply(release), views(http));
        }
    }

    private void releaseAsOperator(LockOperation.Release release, HttpServletRequest http) {
        Lock held = locks.read().locks().find(release.name());
        LockHolder.Timed holder = held != null && held.holder() instanceof LockHolder.Timed timed ? timed : null;
        Command.RecordAction action =
                Operators.action(http, "release-lock", release.name().value(), null);
        actionLog.recordingFailure(action, () -> LockProblems.locksOrThrow(locks.apply(release), views(http)));
        if (holder == null) {
            actionLog.record(action, ActionResult.Kind.UNCHANGED, "The lock was free.");
        } else if (holder.isModifiableBy(release.principal()) && Operators.intervenes(http, holder.owner(), true)) {
            // The state machine records only the release of another principal's lock.
            actionLog.record(action, ActionResult.Kind.DONE, null);
        }
    }

    @GetMapping("/v1/locks/{name}")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    @Operation(operationId = "getLock", summary = "Show a lock with its holder and its waiters")
    @ApiResponse(responseCode = "200", description = "the lock")
    LockView get(@PathVariable String name, HttpServletRequest http) {
        LockName requested = lockName(name);
        LockViews views = new LockViews(locks.read(), Callers.of(http));
        Lock lock = views.state().locks().find(requested);
        if (lock == null) {
            throw Problem.LOCK_NOT_HELD.because("Lock '" + requested + "' has no holder.");
        }
        if (!views.mayRead(lock.holder())) {
            throw LockProblems.notOwner(requested);
        }
        return views.withWaiters(requested);
    }

    @GetMapping("/v1/locks")
    @AllowedTo(Role.VIEWER)
    @Operation(
            operationId = "listLocks",
            summary = "List the locks that are held or waited for, by name",
            description = "limit is 1 to 500 (default 50); after is the value of next from the previous page.")
    @ApiResponse(responseCode = "200", description = "a page")
    LocksView list(
            @RequestParam @Nullable String limit, @RequestParam @Nullable String after, HttpServletRequest http) {
        int size = Parameters.limit(limit, DEFAULT_PAGE, MAX_PAGE);
        LockName last = Parameters.parseOptional("after", after, LockName::new);
        LockViews views = new LockViews(locks.read(), Callers.of(http));
        List<LockName> names = views.state().locks().names(last, size + 1);
        List<LockView> page = new ArrayList<>();
        for (int waiters = 0; page.size() < Math.min(size, names.size()) && waiters < MAX_WAITERS_PER_PAGE; ) {
            LockName name = names.get(page.size());
            page.add(views.withWaiters(name));
            waiters += views.state().locks().waitersFor(name).size();
        }
        return new LocksView(page, names.size() > page.size() ? page.getLast().name() : null);
    }

    private LockViews views(HttpServletRequest http) {
        return new LockViews(locks.applied(), Callers.of(http));
    }

    private static String principal(HttpServletRequest http) {
        return Objects.requireNonNullElse(Callers.of(http).principal(), Header.ANONYMOUS);
    }

    private static LockName lockName(String text) {
        return Identifiers.parse("the lock name in the path", text, LockName::new);
    }

    private static long token(String text) {
        if (!TOKEN.matcher(text).matches()) {
            throw new IllegalArgumentException("send the token that the acquisition returned");
        }
        return Long.parseLong(text);
    }

    private static Duration orZero(@Nullable Duration wait) {
        return wait == null ? Duration.ZERO : wait;
    }
}
