package dev.concordat.verification.chaos.schedule;

import java.util.List;
import java.util.Locale;

/**
 * A host, identified by its role. The leader is resolved only when the fault starts, so a schedule depends only on its
 * seed.
 */
public enum Target {
    LEADER,
    FOLLOWER,
    OTHER_FOLLOWER,
    BANK_A,
    BANK_B,
    TRANSFER,
    DB_A,
    DB_B,
    CLIENT;

    /** The three coordinators. */
    public static final List<Target> COORDINATORS = List.of(LEADER, FOLLOWER, OTHER_FOLLOWER);

    /** The participating services and their databases. */
    public static final List<Target> PARTICIPANTS = List.of(BANK_A, BANK_B, TRANSFER, DB_A, DB_B);

    public boolean isCoordinator() {
        return COORDINATORS.contains(this);
    }

    public boolean isDatabase() {
        return this == DB_A || this == DB_B;
    }

    /** Returns the name of the host and its process, or the role name for a coordinator. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
