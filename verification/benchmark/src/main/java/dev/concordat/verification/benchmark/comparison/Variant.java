package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.app.Bank.Mode;
import dev.concordat.verification.benchmark.app.Load.Flow;
import dev.concordat.verification.benchmark.comparison.Case.Engine;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** A product with its settings: one row of a table. */
enum Variant {
    /** Seata's default mode. */
    AT(Mode.SEATA_AT),
    /** Concordat with the settings that the README recommends. */
    SINGLE(Mode.CONCORDAT),
    /** Concordat with its defaults, which is early prepare. */
    EARLY(Mode.CONCORDAT),
    XA(Mode.SEATA_XA),
    /** No atomicity. */
    PLAIN(Mode.PLAIN),
    NARAYANA(Mode.NARAYANA);

    private final Mode mode;

    Variant(Mode mode) {
        this.mode = mode;
    }

    Mode mode() {
        return mode;
    }

    /** Returns its name in {@code benchmark.variants} and in the tables. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the application's properties. A baseline may not know {@code concordat.defaults}, so two are also set by name. */
    List<String> properties() {
        return this == SINGLE
                ? List.of(
                        "concordat.defaults=2027-2",
                        "concordat.single-transaction=true",
                        "concordat.strict=true",
                        "concordat.propagation.secrets=" + UUID.randomUUID())
                : List.of();
    }

    boolean supports(Case measured) {
        if (measured.kind() == Case.Kind.REST_CALLER) {
            return this == SINGLE;
        }
        return switch (this) {
            case AT, SINGLE -> true;
            case EARLY -> !measured.revisitsDatabase();
            // Seata 2.0.0 creates its XA connections with a class that MariaDB Connector/J 3 no longer has.
            case XA -> !measured.revisitsDatabase() && measured.environment().engine() == Engine.POSTGRESQL;
            case PLAIN -> measured.environment().nodes() == 1;
            case NARAYANA -> measured.load().flow() == Flow.LOCAL;
        };
    }
}
