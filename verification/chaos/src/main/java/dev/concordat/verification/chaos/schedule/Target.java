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
    /** The second instance of bank-b. */
    BANK_B2,
    TRANSFER,
    DB_A,
    DB_B,
    /** Runs on the client's host, like the proxy of bank-b. */
    MARIADB,
    CLIENT;

    /** The three coordinators. */
    public static final List<Target> COORDINATORS = List.of(LEADER, FOLLOWER, OTHER_FOLLOWER);

    /** The instances of the services. */
    public static final List<Target> SERVICES = List.of(BANK_A, BANK_B, BANK_B2, TRANSFER);

    /** The participating services and their databases. */
    public static final List<Target> PARTICIPANTS = List.of(BANK_A, BANK_B, BANK_B2, TRANSFER, DB_A, DB_B, MARIADB);

    public boolean isCoordinator() {
        return COORDINATORS.contains(this);
    }

    public boolean isDatabase() {
        return this == DB_A || this == DB_B || this == MARIADB;
    }

    /** Returns the name of the host and its process, or the role name for a coordinator. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
