package dev.concordat.coordinator.lra;

/** The size limits. Together they keep an {@link LraTree} below the size of a log entry. */
enum LraLimit {
    CLIENT_ID(512, "characters in ClientID"),
    LINK(2_048, "characters in a link"),
    DATA(4_096, "characters of participant data"),
    DEPTH(16, "levels of nesting"),
    NESTED(128, "nested LRAs in a top-level LRA"),
    PARTICIPANTS(256, "participants in a top-level LRA and its nested LRAs"),
    TEXT(131_072, "characters of links and data in a top-level LRA and its nested LRAs");

    private final int max;
    private final String unit;

    LraLimit(int max, String unit) {
        this.max = max;
        this.unit = unit;
    }

    boolean allows(int value) {
        return value <= max;
    }

    void check(int value) {
        if (!allows(value)) {
            throw LraException.invalid("The limit is " + max + " " + unit + ", and this request needs " + value
                    + ". Nothing was changed.");
        }
    }
}
