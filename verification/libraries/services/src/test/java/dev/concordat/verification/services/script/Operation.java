package dev.concordat.verification.services.script;

import java.util.List;

/** A node of a script. */
public sealed interface Operation {

    /** An action on a customer of the current service. {@code value} is an amount, or names an item, event or message. */
    record Single(Action action, int customer, int value) implements Operation {
        @Override
        public String toString() {
            return action + "(" + customer + ", " + value + ")";
        }
    }

    /** An annotated method of the current service. */
    record Block(Boundary boundary, List<Operation> body) implements Operation {
        @Override
        public String toString() {
            return boundary + "" + body;
        }
    }

    /** A call to a handler without annotations. The service may be one that is waiting for this call's caller. */
    record Call(int service, List<Operation> body) implements Operation {
        @Override
        public String toString() {
            return "CALL " + service + body;
        }
    }

    /** Loads a customer and changes it, runs the body, and changes the same object again. */
    record Edit(int customer, int value, List<Operation> body) implements Operation {
        @Override
        public String toString() {
            return "EDIT(" + customer + ", " + value + ")" + body;
        }
    }

    enum Action {
        READ_BALANCE,
        READ_ITEMS,
        READ_CACHED,
        /** Reads the balance, and writes a higher one. */
        DEPOSIT,
        DEPOSIT_AND_EVICT,
        DEPOSIT_AND_PUT,
        /** With JPA, an update query, as a {@code @Modifying} method sends. */
        DEPOSIT_IN_BULK,
        /** Fails with a duplicate key if the item exists. */
        INSERT,
        DELETE,
        /** Publishes an event with listeners for a commit, a rollback and either. */
        PUBLISH,
        /** Publishes an event whose listener inserts a row before the commit. */
        AUDIT,
        SEND,
        THROW_UNCHECKED,
        THROW_CHECKED;

        boolean writes() {
            return switch (this) {
                case DEPOSIT, DEPOSIT_AND_EVICT, DEPOSIT_AND_PUT, DEPOSIT_IN_BULK, INSERT, DELETE -> true;
                default -> false;
            };
        }

        boolean usesCache() {
            return this == READ_CACHED || this == DEPOSIT_AND_EVICT || this == DEPOSIT_AND_PUT;
        }
    }

    /** The annotations of a method in {@link Boundaries}. */
    enum Boundary {
        NONE,
        TRANSACTIONAL,
        READ_ONLY,
        SUPPORTS,
        GLOBAL,
        GLOBAL_AND_TRANSACTIONAL,
        GLOBAL_AND_SUPPORTS;

        boolean requiresLocalTransaction() {
            return this == TRANSACTIONAL || this == READ_ONLY || this == GLOBAL_AND_TRANSACTIONAL;
        }
    }
}
