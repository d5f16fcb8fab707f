package dev.concordat.coordinator.history;

import java.time.Instant;
import org.springframework.data.annotation.Id;
import org.springframework.data.relational.core.mapping.Column;
import org.springframework.data.relational.core.mapping.Table;

/** A stored time range whose transactions may be missing from the history. */
@Table("history_gap")
record Gap(
        @Id long id,
        @Column("created_from") Instant from,
        @Column("created_to") Instant to) {

    GapView view() {
        return new GapView(from, to);
    }
}
