package dev.concordat.protocol.internal;

import dev.concordat.protocol.BranchId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the turn of a saga that a branch belongs to from its id, such as {@code t2.1.0s.0tcc} (ADR 84). */
public final class TurnPrefix {

    /** The problem with which the coordinators reject the requests of a cancelled turn. */
    public static final String CANCELLED = "turn-cancelled";

    private static final Pattern PREFIX = Pattern.compile("(?:r\\d{1,9}\\.)?t(\\d{1,9})(?:\\.|$)");

    private TurnPrefix() {}

    /** Returns 0 for an id without a prefix. */
    public static int turnOf(BranchId branch) {
        char first = branch.value().charAt(0);
        if (first != 't' && first != 'r') {
            return 0;
        }
        Matcher prefix = PREFIX.matcher(branch.value());
        return prefix.lookingAt() ? Integer.parseInt(prefix.group(1)) : 0;
    }
}
