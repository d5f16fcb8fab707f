package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.Build;
import dev.concordat.verification.benchmark.app.Service.Mode;
import java.util.List;
import java.util.Locale;

/** A product with its settings. */
enum Variant {
    /** With the README's settings. */
    CONCORDAT("Concordat", Mode.CONCORDAT),
    /** Seata's default mode. */
    AT("Seata AT", Mode.SEATA_AT),
    PLAIN("no atomicity", Mode.PLAIN),
    /** The version of Concordat in {@code benchmark.baseline}. */
    BASELINE("baseline", Mode.CONCORDAT),
    XA("Seata XA", Mode.SEATA_XA),
    NARAYANA("Narayana", Mode.NARAYANA);

    /** The variants of the performance page, which run by default. */
    static final List<Variant> PUBLISHED = List.of(CONCORDAT, AT, PLAIN);

    final String title;
    final Mode mode;

    Variant(String title, Mode mode) {
        this.title = title;
        this.mode = mode;
    }

    /** Returns its name in {@code benchmark.variants}. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    Build build() {
        return this == BASELINE ? Build.baseline() : Build.CURRENT;
    }

    boolean supports(Case measured) {
        return switch (this) {
            case CONCORDAT, BASELINE, AT -> true;
            case PLAIN -> measured.environment().poolSize() == Case.README_POOL;
            // Seata 2.0.0 creates its XA connections with a class that MariaDB Connector/J 3 no longer has.
            case XA -> !measured.revisitsDatabase() && measured.environment().engine() == Case.Engine.POSTGRESQL;
            case NARAYANA -> measured.environment().topology() == Case.Topology.ONE_PROCESS;
        };
    }
}
