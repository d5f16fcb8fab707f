package dev.concordat.participant.internal.jdbc.conversation;

/** The life of a held transaction. It leaves {@link Open} once, and never changes again. */
sealed interface HeldState {

    /** Work may join. */
    record Open() implements HeldState {}

    /** No more work may join. */
    sealed interface Ended extends HeldState {
        String reason();
    }

    /** Its vote has been requested. */
    record Voted() implements Ended {

        static final Voted INSTANCE = new Voted();

        @Override
        public String reason() {
            return "it has voted already";
        }
    }

    /** It was rolled back without losing any work, so the next call may begin a new one. */
    record Abandoned(String reason) implements Ended {}

    /** It was rolled back with its work. */
    record Aborted(String reason) implements Ended {}

    /** It was rolled back because its global transaction is the victim of a deadlock. */
    record Deadlocked(String cycle) implements Ended {
        @Override
        public String reason() {
            return "it was aborted to break a deadlock: " + cycle;
        }
    }

    /** A shutdown has rolled it back. Unlike the other ends, that is transient. */
    record Stopped() implements Ended {
        static final String REASON = "the instance that held it has stopped";

        @Override
        public String reason() {
            return REASON;
        }
    }
}
