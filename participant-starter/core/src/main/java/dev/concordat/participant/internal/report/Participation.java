package dev.concordat.participant.internal.report;

/**
 * Describes whether one bean of the application participates in global transactions.
 *
 * @param kind the kind of bean, such as {@code RestClient}
 * @param name the bean name
 * @param status whether it participates
 * @param because a short reason
 */
public record Participation(String kind, String name, Status status, String because) {

    /** Whether a bean participates, as far as that is known. */
    public enum Status {
        TAKES_PART("participates"),
        TAKES_NO_PART("does not participate"),
        EXCLUDED("excluded"),
        UNKNOWN("unknown");

        private final String words;

        Status(String words) {
            this.words = words;
        }

        String words() {
            return words;
        }
    }

    /** Reports the participation of one kind of bean. */
    @FunctionalInterface
    public interface Source {

        /** Returns the current status of all beans of this kind. */
        Iterable<Participation> all();
    }
}
