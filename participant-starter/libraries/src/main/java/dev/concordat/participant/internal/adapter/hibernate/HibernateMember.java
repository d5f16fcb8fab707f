package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberLookup;
import java.util.List;

/** The private members of Hibernate. */
enum HibernateMember implements LibraryMember {
    SESSION(
            "session",
            "org.hibernate.proxy.AbstractLazyInitializer",
            "org.hibernate.collection.spi.AbstractPersistentCollection"),
    LOADS_OUTSIDE(
            "allowLoadOutsideTransaction",
            "org.hibernate.proxy.AbstractLazyInitializer",
            "org.hibernate.collection.spi.AbstractPersistentCollection");

    @SuppressWarnings("ImmutableEnumChecker") // It only caches.
    private final MemberLookup lookup;

    HibernateMember(String name, String... owners) {
        this.lookup = new MemberLookup(name, List.of(owners));
    }

    @Override
    public MemberLookup lookup() {
        return lookup;
    }
}
