package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the read-only branches {@code suspended.n} and {@code resumed.n}, which hold the turns of a saga
 * in the logs and snapshots of earlier releases (ADR 84).
 */
public final class TurnMarkers {

    private static final String SUSPENDED = "suspended.";
    private static final String RESUMED = "resumed.";

    /** The instance name of {@code resumed.n}: its expiry in epoch milliseconds, and a random part. */
    private static final Pattern CLAIM = Pattern.compile("(\\d{1,18}):.+");

    private TurnMarkers() {}

    public static boolean isMarker(BranchId id) {
        return id.value().startsWith(SUSPENDED) || id.value().startsWith(RESUMED);
    }

    /** Returns the id of the marker that a suspension by command has left out; null if none is missing. */
    public static @Nullable BranchId missingIn(Active saga) {
        int claims = count(saga, RESUMED);
        return saga.turn().suspended() && count(saga, SUSPENDED) <= claims
                ? new BranchId(SUSPENDED + (claims + 1))
                : null;
    }

    /** Derives the turn of a saga that no command has suspended or resumed. */
    static Turn turnOf(Active saga) {
        int claims = count(saga, RESUMED);
        int ends = count(saga, SUSPENDED);
        if (claims + ends == 0) {
            return new Turn(0, null, false, timeOf(saga, TransactionEvent.Kind.BEGUN, null), null);
        }
        String claim = latestClaim(saga);
        boolean suspended = ends > claims;
        LogTime since =
                timeOf(saga, TransactionEvent.Kind.BRANCH_ENLISTED, suspended ? SUSPENDED + ends : RESUMED + claims);
        return new Turn(claims, claim, suspended, since, suspended ? null : expiryOf(claim));
    }

    /** Enlists a new marker in a saga that has a stored turn, and changes the turn as the corresponding command would. */
    static Transition enlist(CoordinatorState state, Active saga, BranchSpec marker) {
        Turn turn = saga.turn();
        String id = marker.branch().value();
        if (id.startsWith(SUSPENDED)) {
            boolean endsTurn = turn.claim() != null && turn.claim().equals(latestClaim(saga));
            return EnlistmentRules.add(
                    state, endsTurn ? saga.with(turn.suspendedAt(state.now())) : saga, List.of(marker));
        }
        if (!turn.suspended() || turn.isCancelled() || !id.equals(RESUMED + (count(saga, RESUMED) + 1))) {
            return state.rejected(new Rejection.BranchConflict(saga.id(), marker.branch()));
        }
        // The markers of both kinds alternate, so the one that was left out is added too.
        BranchId missing = missingIn(saga);
        return EnlistmentRules.add(
                state,
                saga.with(turn.next(marker.instance(), state.now(), expiryOf(marker.instance()))),
                missing == null
                        ? List.of(marker)
                        : List.of(new BranchSpec(missing, marker.participant(), null, Vote.READ_ONLY), marker));
    }

    private static @Nullable String latestClaim(Active saga) {
        List<Branch> claims = markers(saga, RESUMED);
        return claims.isEmpty() ? null : claims.getLast().instance();
    }

    private static @Nullable LogTime expiryOf(@Nullable String claim) {
        Matcher parts = CLAIM.matcher(Objects.requireNonNullElse(claim, ""));
        return parts.matches() ? new LogTime(Long.parseLong(parts.group(1))) : null;
    }

    private static LogTime timeOf(Active saga, TransactionEvent.Kind kind, @Nullable String detail) {
        for (TransactionEvent event : saga.timeline().events()) {
            if (event.kind() == kind && (detail == null || detail.equals(event.detail()))) {
                return event.at();
            }
        }
        return new LogTime(saga.id().createdAtMillis());
    }

    private static int count(Active saga, String prefix) {
        return markers(saga, prefix).size();
    }

    private static List<Branch> markers(Active saga, String prefix) {
        return saga.branches().filter(branch -> branch.id().value().startsWith(prefix));
    }
}
