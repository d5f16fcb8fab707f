package dev.concordat.coordinator.lra;

/** Rejects a request with a plain-text response. It has no stack trace, because it is not a fault. */
final class LraException extends RuntimeException {

    private final int status;

    private LraException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    static LraException invalid(String message) {
        return new LraException(400, message);
    }

    static LraException notFound(String message) {
        return new LraException(404, message);
    }

    static LraException unknownLra() {
        return notFound(
                "The LRA is unknown: another coordinator started it, or it has ended and its retention is over.");
    }

    static LraException wrongStatus(Lra lra, String action) {
        return new LraException(
                412,
                "Cannot " + action + " an LRA whose status is " + lra.status().wireName() + ".");
    }

    int status() {
        return status;
    }
}
