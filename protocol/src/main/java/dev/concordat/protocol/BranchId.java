package dev.concordat.protocol;

/**
 * Name of a branch, unique in its transaction and chosen by the caller: {@code 1}, {@code 2}, and {@code 2.1} for the
 * first call made inside branch {@code 2} (contract.md 1).
 */
public record BranchId(String value) implements Comparable<BranchId> {

    /** Longest name, in characters. */
    public static final int MAX_LENGTH = 32;

    public BranchId {
        if (value.length() > MAX_LENGTH || !isWellFormed(value)) {
            throw new IllegalArgumentException(
                    "a branch is at most 32 characters of letters and digits in parts separated by dots");
        }
    }

    /**
     * Accepts letters and digits in dot-separated parts. Avoids a regular expression, because each call contains
     * several ids and a log contains millions.
     */
    private static boolean isWellFormed(String name) {
        boolean isInPart = false;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isDot = c == '.';
            if (isDot ? !isInPart : !isLetterOrDigit(c)) {
                return false;
            }
            isInPart = !isDot;
        }
        return isInPart;
    }

    private static boolean isLetterOrDigit(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    }

    /**
     * The name for the {@code number}-th call made inside this branch, counted from 1.
     *
     * @throws IllegalArgumentException if the name would grow beyond {@link #MAX_LENGTH}
     */
    public BranchId child(int number) {
        return new BranchId(value + "." + number);
    }

    @Override
    public int compareTo(BranchId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
