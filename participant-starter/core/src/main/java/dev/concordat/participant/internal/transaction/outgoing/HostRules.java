package dev.concordat.participant.internal.transaction.outgoing;

import java.util.ArrayList;
import java.util.List;

/** The parsed lists of the hosts that participate, and of those that are excluded. */
public final class HostRules {

    /** How a call during a global transaction is sent. */
    public enum Mode {
        /** With the transaction header. */
        LISTED,
        /** With the read-only marker. A target that cannot be classified is unlisted. */
        UNLISTED,
        /** Without either header. */
        EXCLUDED
    }

    private final List<String> invalid = new ArrayList<>();
    private final List<HostPattern> listed;
    private final List<HostPattern> excluded;

    public HostRules(List<String> listedHosts, List<String> excludedHosts) {
        listed = parse(listedHosts, "concordat.propagation.hosts");
        excluded = parse(excludedHosts, "concordat.propagation.excluded-hosts");
    }

    private List<HostPattern> parse(List<String> entries, String property) {
        List<HostPattern> patterns = new ArrayList<>();
        for (String entry : entries) {
            if (!entry.isBlank()) {
                HostPattern.parse(entry).ifPresentOrElse(patterns::add, () -> invalid.add(property + "=" + entry));
            }
        }
        return List.copyOf(patterns);
    }

    /** Returns the entries that match nothing because they could not be parsed, as {@code property=entry}. */
    List<String> invalidEntries() {
        return List.copyOf(invalid);
    }

    public Mode classify(CallTarget callTarget) {
        if (matches(excluded, callTarget)) {
            return Mode.EXCLUDED;
        }
        return callTarget.scheme().equals(CallTarget.DUBBO) || matches(listed, callTarget)
                ? Mode.LISTED
                : Mode.UNLISTED;
    }

    /**
     * Whether a request that is known only to a proxy selector is certain to go to a listed host. Apache HttpClient and OkHttp
     * do not reveal its path, which may be an excluded one.
     */
    boolean isCertainlyListed(CallTarget callTarget) {
        boolean mayBeExcluded = callTarget.path().length() <= 1
                && excluded.stream().anyMatch(pattern -> pattern.matchesServer(callTarget));
        return !mayBeExcluded && classify(callTarget) == Mode.LISTED;
    }

    private static boolean matches(List<HostPattern> patterns, CallTarget callTarget) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(callTarget));
    }
}
