package dev.concordat.verification.width.app;

/**
 * A row of the table.
 *
 * @param name what one operation does
 * @param global whether the operation runs in a global transaction
 * @param size the usual number of units in an operation
 * @param largest a hundred times that, unless a limit of the product is lower
 * @param usesDatabase whether the case is worth repeating on a second database
 * @param weight the factor of its time. The cases that have a target get more
 */
public record Case(String name, boolean global, int size, int largest, boolean usesDatabase, int weight) {

    static Case of(String name, int size) {
        return new Case(name, false, size, 100 * size, true, 1);
    }

    Case inside() {
        return new Case(name, true, size, largest, usesDatabase, 1);
    }

    Case upTo(int limit) {
        return new Case(name, global, size, limit, usesDatabase, weight);
    }

    Case withoutDatabase() {
        return new Case(name, global, size, largest, false, weight);
    }

    Case withTarget() {
        return new Case(name, global, size, largest, usesDatabase, 8);
    }

    /** Returns the unique name. */
    public String label() {
        return (global ? "inside: " : "outside: ") + name;
    }
}
