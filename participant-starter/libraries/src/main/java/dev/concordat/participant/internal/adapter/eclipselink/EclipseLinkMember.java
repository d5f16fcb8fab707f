package dev.concordat.participant.internal.adapter.eclipselink;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberLookup;
import java.util.List;

/** The private members that the guard of EclipseLink's cache uses. */
enum EclipseLinkMember implements LibraryMember {
    JPA_INITIALIZER("entityManagerInitializer", "org.springframework.orm.jpa.AbstractEntityManagerFactoryBean");

    @SuppressWarnings("ImmutableEnumChecker") // It only caches.
    private final MemberLookup lookup;

    EclipseLinkMember(String name, String... owners) {
        this.lookup = new MemberLookup(name, List.of(owners));
    }

    @Override
    public MemberLookup lookup() {
        return lookup;
    }
}
