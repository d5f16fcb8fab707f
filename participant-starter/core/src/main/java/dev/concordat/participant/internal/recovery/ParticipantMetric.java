package dev.concordat.participant.internal.recovery;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.docs.MeterDocumentation;
import org.jspecify.annotations.Nullable;

/**
 * The meters that the starter registers in a service. With several databases, the gauges describe the one that has the
 * fewest slots left. {@code docs/metrics.md} is generated from this enum.
 */
public enum ParticipantMetric implements MeterDocumentation {
    SLOTS_USED(
            "concordat.prepared.slots.used",
            "Prepared transactions on the database server, in all its databases and from all applications",
            null),
    SLOTS_MAX(
            "concordat.prepared.slots.max",
            "Maximum number of prepared transactions on the database server (max_prepared_transactions)",
            null),
    OLDEST_PREPARED(
            "concordat.prepared.oldest.age",
            "Age of the oldest prepared branch in this service's database; 0 if there is none",
            "seconds"),
    PURGE_OLDEST(
            "concordat.purge.oldest.age",
            "Age of this service's oldest row that the purge has read; 0 if there is none, NaN if the table is not purged",
            "seconds") {
        @Override
        public KeyName[] getKeyNames() {
            return new KeyName[] {() -> "table"};
        }
    },
    PURGE_OVERDUE(
            "concordat.purge.overdue",
            "Rows of this service that the purge has found more than a day past their retention",
            null) {
        @Override
        public KeyName[] getKeyNames() {
            return new KeyName[] {() -> "table"};
        }
    },
    TCC_OPEN("concordat.tcc.open", "TCC branches of this service that are neither confirmed nor cancelled", null),
    TCC_FAILING("concordat.tcc.failing", "Open TCC branches of this service whose confirm or cancel has failed", null),
    TCC_FAILURES("concordat.tcc.handler.failures", "Failed attempts to confirm or cancel a TCC branch", null) {
        @Override
        public Meter.Type getType() {
            return Meter.Type.COUNTER;
        }

        @Override
        public KeyName[] getKeyNames() {
            return new KeyName[] {() -> "name", () -> "handler", () -> "exception"};
        }
    },
    ONE_PHASE_COMMITS(
            "concordat.commits.one.phase",
            "One-phase commits, which no coordinator counts, by outcome: committed, aborted or unknown",
            null) {
        @Override
        public Meter.Type getType() {
            return Meter.Type.COUNTER;
        }

        @Override
        public KeyName[] getKeyNames() {
            return new KeyName[] {() -> "outcome"};
        }
    },
    SNAPSHOTS_OPEN("concordat.snapshots.open", "Cuts whose snapshots this instance holds open", null),
    SNAPSHOT_READS(
            "concordat.snapshot.reads",
            "Consistent reads that began in this service, by outcome: success, unavailable or failed",
            null) {
        @Override
        public Meter.Type getType() {
            return Meter.Type.COUNTER;
        }

        @Override
        public KeyName[] getKeyNames() {
            return new KeyName[] {() -> "outcome"};
        }
    },
    CONTEXTLESS_WORK(
            "concordat.contextless.work",
            "Writes and calls of tasks without a transaction context: rejected in strict mode, and otherwise counted while a global transaction is open",
            null) {
        @Override
        public Meter.Type getType() {
            return Meter.Type.COUNTER;
        }
    },
    INCOMPLETE_COMMITS(
            "concordat.commits.incomplete",
            "Committed transactions whose method returned before this participant had confirmed the commit",
            null) {
        @Override
        public Meter.Type getType() {
            return Meter.Type.COUNTER;
        }

        @Override
        public KeyName[] getKeyNames() {
            return new KeyName[] {() -> "participant"};
        }
    };

    private final String meterName;
    private final String description;
    private final @Nullable String unit;

    ParticipantMetric(String meterName, String description, @Nullable String unit) {
        this.meterName = meterName;
        this.description = description;
        this.unit = unit;
    }

    @Override
    public String getName() {
        return meterName;
    }

    @Override
    public Meter.Type getType() {
        return Meter.Type.GAUGE;
    }

    @Override
    public @Nullable String getBaseUnit() {
        return unit;
    }

    public String description() {
        return description;
    }
}
