package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP exchange during a global transaction. A client adapter replaces all {@link #REQUEST_HEADERS} with the header
 * of the call, sends the request, and then calls {@link #onResponse}, {@link #onFailure} or {@link #onNoResponse}.
 */
public sealed interface OutgoingCall extends CallAttempt
        permits ContextlessRead, EnlistedCall, InnerRequests.Attempt, ReadOnlyCall, SnapshotCall {

    /** The headers that a call may set. Values that were copied from another request must not be sent. */
    List<String> REQUEST_HEADERS = List.of(TransactionHeader.NAME, ReadOnlyHeader.NAME);

    /** Whether the name is one of {@link #REQUEST_HEADERS}, ignoring case. */
    static boolean isRequestHeader(String name) {
        return REQUEST_HEADERS.stream().anyMatch(name::equalsIgnoreCase);
    }

    /**
     * Returns the request headers that keep HTTP caches from serving or storing a response. A snapshot, and the uncommitted
     * writes of a conversation, are in no cache.
     */
    static Map<String, String> cacheHeaders(BranchScope scope, String method) {
        boolean bypass =
                scope.snapshot().isPresent() || (scope.prepareMode() == PrepareMode.ON_REQUEST && method.equals("GET"));
        return bypass ? Map.of("Cache-Control", "no-cache, no-store", "Pragma", "no-cache") : Map.of();
    }

    /** Whether the call has a branch, so that its response carries votes. */
    default boolean isEnlisted() {
        return false;
    }

    /** Whether the client must leave redirects to its adapter, because it would lose the votes or take the signature along. */
    default boolean handlesRedirects() {
        return isEnlisted() || Signatures.isSigned(header());
    }

    /** Returns the name of the request header. */
    default String headerName() {
        return isEnlisted() ? TransactionHeader.NAME : ReadOnlyHeader.NAME;
    }

    /** Records, before the header is read, that the current thread sends a request with this method and waits for its response. */
    default void markBlocking(String method) {}

    /** Returns the header value for a client that may follow redirects automatically. */
    String header();

    /** Returns the header value for a client that passes every response to {@link #onResponse}. */
    default String headerReportingRedirects() {
        return header();
    }

    /**
     * Records the response.
     *
     * @param headers returns the values of a response header; null or empty if it is absent
     * @throws BranchRefusedException if the transaction has ended or the callee aborts it; close the response then
     */
    default void onResponse(int status, Function<String, @Nullable List<String>> headers) {
        noteStatus(status);
        List<String> values = headers.apply(AbortHeader.NAME);
        // First, so that this cause is reported rather than a refused vote that results from it.
        AbortHeader abort = values == null || values.isEmpty() ? null : AbortHeader.parse(values.get(0));
        BranchRefusedException aborted = abort == null ? null : onAbort(abort);
        recordVotes(status, headers.apply(BranchesHeader.NAME), headers.apply(ReceiptsHeader.NAME));
        // A call that aborted the transaction by failing keeps its own error.
        if (aborted != null && abort != null && !abort.reason().equals(AbortCode.FAILED_CALL.wireName())) {
            throw aborted;
        }
    }

    /** Sets the protocol's own description of the next error, such as a gRPC status, for the record of an abort. */
    default void nameError(String name) {}

    /** Notes a response's status for the record of an abort. {@link #onResponse} includes this. */
    default void noteStatus(int status) {}

    /** Records the votes of a response without receipts. */
    default void recordVotes(int status, @Nullable List<String> values) {
        recordVotes(status, values, null);
    }

    /**
     * Records the votes of the response. A call without a branch has none.
     *
     * @param values of {@link BranchesHeader#NAME}; null if the response has none
     * @param receipts the same of {@link ReceiptsHeader#NAME}
     * @throws BranchRefusedException if the transaction has ended
     */
    default void recordVotes(int status, @Nullable List<String> values, @Nullable List<String> receipts) {}

    /** Marks the transaction rollback-only at the callee's request, and returns the exception to throw. */
    BranchRefusedException onAbort(AbortHeader abort);

    /** Whether a successful response has reported work that a commit would keep. */
    default boolean hasWork() {
        return false;
    }

    /** Whether the callee has responded with a success, and has kept the call. */
    default boolean hasSucceeded() {
        return false;
    }

    /** Whether the call has failed after work, which therefore does not commit. */
    default boolean isUndone() {
        return false;
    }

    /** Returns the conflict on which the callee has reported that the call failed. */
    default Optional<Conflict> conflict() {
        return Optional.empty();
    }

    /** Records that the application receives a success, which is wrong if the call {@linkplain #isUndone is undone}. */
    default void onSuccessDelivered() {}

    /** Records that the application receives a failure although the response may have been a success. */
    default void onDiscarded(String problem) {}
}
