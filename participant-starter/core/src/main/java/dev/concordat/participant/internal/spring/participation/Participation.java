package dev.concordat.participant.internal.spring.participation;

/**
 * Describes whether one bean of the application participates in global transactions.
 *
 * @param kind the kind of bean, such as {@code RestClient}
 * @param name the bean name
 * @param status whether it participates
 * @param reason a short reason
 */
public record Participation(String kind, String name, Status status, String reason) {

    /** Whether a bean participates, as far as that is known. */
    public enum Status {
        PARTICIPATING("participates"),
        NOT_PARTICIPATING("does not participate"),
        UNKNOWN("unknown");

        private final String label;

        Status(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /** Reports the participation of one kind of bean. */
    @FunctionalInterface
    public interface Source {

        /** Returns the current status of all beans of this kind. */
        Iterable<Participation> all();
    }
}
