package dev.concordat.protocol;

/** Logical name of a service that participates in transactions; all its instances share it (contract.md 1). */
public record ParticipantName(String value) implements Comparable<ParticipantName> {

    private static final int MAX_LENGTH = 63;

    public ParticipantName {
        if (!isWellFormed(value)) {
            throw new IllegalArgumentException(
                    "a participant is 1 to 63 characters of lower-case letters, digits and hyphens");
        }
    }

    /** Whether the text is a valid name. Avoids a regular expression, for the same reason as {@link BranchId}. */
    public static boolean isWellFormed(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (!((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-')) {
                return false;
            }
        }
        return !name.isEmpty() && name.length() <= MAX_LENGTH;
    }

    @Override
    public int compareTo(ParticipantName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
