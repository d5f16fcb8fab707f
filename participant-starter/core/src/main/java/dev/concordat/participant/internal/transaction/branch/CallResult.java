package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the response to a plain REST caller means for its transaction: a call that counts, or a veto. Pure.
 *
 * @param branches the branches that a commit includes, or that an abort must reach
 * @param receipts the sum for each held branch; empty with a veto
 * @param veto why the transaction must abort, or null
 */
public record CallResult(
        List<BranchRequest> branches,
        Map<BranchId, Long> receipts,
        @Nullable String veto) {

    private static final int FIRST_ERROR = 400;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    /**
     * Reads a response. It is empty for a failure or a redirect that does not abort the transaction. Any work of such a call is
     * in a branch that no report lists, or in a held one whose receipts then differ.
     *
     * @param headers returns the value of a response header, or null if it is absent
     */
    public static Optional<CallResult> of(
            BranchId call, OwningCluster cluster, int status, Function<String, @Nullable String> headers) {
        Optional<String> abort = Stream.of(AbortHeader.NAME, CallParameters.REFUSAL_HEADER)
                .flatMap(name -> Stream.ofNullable(headers.apply(name)))
                .map(value -> AbortHeader.parse(value).cause())
                .findFirst();
        if (abort.isEmpty() && (status >= FIRST_ERROR || REDIRECTS.contains(status))) {
            return Optional.empty();
        }
        String list = headers.apply(BranchesHeader.NAME);
        if (list == null) {
            return Optional.of(veto(List.of(), abort.orElse("its response has no branch list")));
        }
        try {
            List<Entry> entries = BranchesHeader.parse(list).branches();
            return Optional.of(
                    of(entries, ReceiptsHeader.parse(headers.apply(ReceiptsHeader.NAME), call), cluster, abort));
        } catch (IllegalArgumentException malformed) {
            return Optional.of(veto(List.of(), abort.orElse("its response is malformed: " + malformed.getMessage())));
        }
    }

    private static CallResult of(
            List<Entry> entries, Map<BranchId, Long> receipts, OwningCluster cluster, Optional<String> abort) {
        List<Entry> work =
                entries.stream().filter(entry -> entry.vote() != Vote.READ_ONLY).toList();
        List<BranchRequest> branches = work.stream()
                .filter(entry -> cluster.matches(entry.cluster()))
                .map(CallResult::request)
                .toList();
        return abort.or(() -> work.stream()
                        .flatMap(entry -> findObstacle(entry, receipts, cluster).stream())
                        .findFirst())
                .map(cause -> veto(branches, cause))
                .orElseGet(() -> new CallResult(branches, receipts, null));
    }

    /** Returns the branches that may stay held or prepared if the call with this response is not counted. */
    public static List<BranchRequest> leftBehind(OwningCluster cluster, Function<String, @Nullable String> headers) {
        try {
            return BranchesHeader.parse(Objects.requireNonNullElse(headers.apply(BranchesHeader.NAME), ""))
                    .branches()
                    .stream()
                    .filter(entry -> entry.vote() != Vote.READ_ONLY && cluster.matches(entry.cluster()))
                    .limit(Limits.MAX_BRANCHES)
                    .map(CallResult::request)
                    .toList();
        } catch (IllegalArgumentException malformed) {
            // Inquiries end the branches that cannot be named.
            return List.of();
        }
    }

    private static Optional<String> findObstacle(Entry entry, Map<BranchId, Long> receipts, OwningCluster cluster) {
        if (entry.vote() == Vote.REFUSED) {
            return Optional.of(Objects.requireNonNullElse(entry.cause(), entry.participant() + " has refused"));
        }
        if (!cluster.matches(entry.cluster())) {
            return Optional.of(entry.participant() + " has worked for another cluster than '" + cluster.id() + "'");
        }
        return entry.vote() == null && !receipts.containsKey(entry.branch())
                ? Optional.of(entry.participant() + ", or a service on the way to it, sends no receipts."
                        + " A plain REST caller needs them for every held branch. " + ReceiptsHeader.REMEDY)
                : Optional.empty();
    }

    private static CallResult veto(List<BranchRequest> branches, String cause) {
        return new CallResult(branches.subList(0, Math.min(branches.size(), Limits.MAX_BRANCHES)), Map.of(), cause);
    }

    private static BranchRequest request(Entry entry) {
        Vote vote = entry.vote();
        return vote == null
                ? new BranchRequest(entry.branch().value(), entry.participant().value(), null, null, entry.instance())
                : BranchList.request(entry.branch(), entry.participant(), vote);
    }
}
