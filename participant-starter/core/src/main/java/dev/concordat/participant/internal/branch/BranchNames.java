package dev.concordat.participant.internal.branch;

import dev.concordat.protocol.BranchId;
import org.jspecify.annotations.Nullable;

/** The names that one context gives out: numbers, below its own branch where it has one. Not thread-safe. */
final class BranchNames {

    private static final int MAX_DIGITS = 4;

    private final @Nullable BranchId own;
    private int children;

    /** Of a call that works in branch {@code own}; null for an initiator. */
    BranchNames(@Nullable BranchId own) {
        this.own = own;
    }

    BranchId next() {
        children++;
        return own == null ? new BranchId(Integer.toString(children)) : own.child(children);
    }

    /** The same in one of several databases. */
    static BranchId in(BranchId branch, String database) {
        return new BranchId(branch.value() + "." + database);
    }

    /** How many branches came before the own one, as far as its name tells: {@code 2.1} is a call inside of the second. */
    int before() {
        return own == null ? 0 : Math.max(0, sum(own) - 1);
    }

    private static int sum(BranchId branch) {
        int sum = 0;
        for (String part : branch.value().split("\\.", -1)) {
            sum += isNumber(part) ? Integer.parseInt(part) : 0;
        }
        return sum;
    }

    /** Not the tag of a database. */
    private static boolean isNumber(String part) {
        return part.length() <= MAX_DIGITS
                && !part.isEmpty()
                && part.chars().allMatch(digit -> digit >= '0' && digit <= '9');
    }
}
