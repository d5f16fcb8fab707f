package dev.concordat.participant.statements;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToOne;
import jakarta.persistence.Table;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.hibernate.annotations.CreationTimestamp;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.SoftDelete;
import org.hibernate.annotations.TimeZoneStorage;
import org.hibernate.annotations.TimeZoneStorageType;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** Entities that count hits, each with further mappings for {@link EntityUpdatesContract}. */
final class Counters {

    private Counters() {}

    @MappedSuperclass
    abstract static class Counter {
        int hits;

        void hit() {
            hits++;
        }
    }

    @Entity(name = "holder")
    static class Holder {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        @Nullable
        Long id;
    }

    @Entity(name = "typed")
    @Table(name = "`order`")
    @SoftDelete
    static class Typed extends Counter {
        @Id
        UUID id = new UUID(3, 3);

        @Enumerated(EnumType.STRING)
        @Column(name = "`group`")
        DayOfWeek weekday = DayOfWeek.MONDAY;

        @Column(columnDefinition = "char(8)")
        String code = "a";

        boolean active = true;
        float ratio = 0.1f;
        LocalDate due = LocalDate.of(2026, 3, 29);
        LocalTime opens = LocalTime.of(2, 30, 0, 123_456_789);

        @CreationTimestamp
        @Nullable
        Date created;

        @TimeZoneStorage(TimeZoneStorageType.COLUMN)
        ZonedDateTime starts = ZonedDateTime.parse("2026-01-01T10:00:00+05:30");

        @JdbcTypeCode(SqlTypes.JSON)
        Map<String, Object> extras = Map.of("b", 1.50, "a", List.of(1));
    }

    @Embeddable
    static class Address {
        String zip = "1";

        @ManyToOne(cascade = CascadeType.PERSIST, fetch = FetchType.LAZY)
        Holder resident = new Holder();

        @ElementCollection
        List<String> floors = new ArrayList<>(List.of("first"));
    }

    @Embeddable
    record Period(int weeks, @Nullable String comment) {}

    @Entity(name = "composed")
    static class Composed extends Counter {
        @Id
        int id;

        Address address = new Address();
        Period term = new Period(2, null);

        @ElementCollection
        List<String> tags = new ArrayList<>();

        @Override
        void hit() {
            super.hit();
            address.zip += "1";
            tags = new ArrayList<>(List.of("hit"));
        }
    }

    @Entity(name = "joined_by_table")
    static class JoinedByTable extends Counter {
        @Id
        int id;

        @ManyToOne(cascade = CascadeType.PERSIST)
        @JoinTable(name = "ownership")
        Holder holder = new Holder();

        @Override
        void hit() {
            super.hit();
            holder = new Holder();
        }
    }

    @Entity(name = "shared_key")
    static class SharedKey extends Counter {
        @Id
        @Nullable
        Long id;

        @MapsId
        @OneToOne(cascade = CascadeType.PERSIST, fetch = FetchType.LAZY)
        Holder holder = new Holder();
    }

    @Embeddable
    static class LineId {
        int seq = 7;

        @Nullable
        Long holderId;
    }

    @Entity(name = "derived_key")
    static class DerivedKey extends Counter {
        @EmbeddedId
        LineId id = new LineId();

        @MapsId("holderId")
        @ManyToOne(cascade = CascadeType.PERSIST)
        Holder holder = new Holder();
    }
}
