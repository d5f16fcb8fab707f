package dev.concordat.verification.probe;

/** A failure that a plan injects deliberately. */
class PlannedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    PlannedException(String message) {
        super(message);
    }
}
