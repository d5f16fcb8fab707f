package dev.concordat.coordinator.tls;

/** Thrown when an SSL bundle is unusable. */
public final class InvalidBundleException extends Exception {

    private final String remedy;

    /**
     * Creates the exception.
     *
     * @param problem a clause that states what is wrong
     * @param remedy a clause that states the fix
     */
    InvalidBundleException(String problem, String remedy) {
        super(problem);
        this.remedy = remedy;
    }

    public String remedy() {
        return remedy;
    }
}
