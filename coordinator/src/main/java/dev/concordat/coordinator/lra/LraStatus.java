package dev.concordat.coordinator.lra;

import java.util.stream.Stream;

/** The status of an LRA. */
enum LraStatus {
    ACTIVE("Active"),
    CLOSING("Closing"),
    CLOSED("Closed"),
    FAILED_TO_CLOSE("FailedToClose"),
    CANCELLING("Cancelling"),
    CANCELLED("Cancelled"),
    FAILED_TO_CANCEL("FailedToCancel");

    private final String wireName;

    LraStatus(String wireName) {
        this.wireName = wireName;
    }

    static LraStatus parse(String wireName) {
        return Stream.of(values())
                .filter(status -> status.wireName.equals(wireName))
                .findFirst()
                .orElseThrow(() -> LraException.invalid("Status must be one of "
                        + Stream.of(values()).map(LraStatus::wireName).toList() + "."));
    }

    String wireName() {
        return wireName;
    }

    boolean isClose() {
        return this == CLOSING || this == CLOSED || this == FAILED_TO_CLOSE;
    }

    boolean isCancel() {
        return this != ACTIVE && !isClose();
    }

    boolean isEnding() {
        return this == CLOSING || this == CANCELLING;
    }

    boolean hasEnded() {
        return this != ACTIVE && !isEnding();
    }

    boolean hasFailed() {
        return this == FAILED_TO_CLOSE || this == FAILED_TO_CANCEL;
    }
}
