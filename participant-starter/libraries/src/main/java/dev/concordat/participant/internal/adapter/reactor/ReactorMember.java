package dev.concordat.participant.internal.adapter.reactor;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberLookup;
import java.util.List;

/** The private members of Reactor. */
enum ReactorMember implements LibraryMember {
    ERROR_CALLBACK(
            "errorConsumer", "reactor.core.publisher.LambdaSubscriber", "reactor.core.publisher.LambdaMonoSubscriber");

    @SuppressWarnings("ImmutableEnumChecker") // It only caches.
    private final MemberLookup lookup;

    ReactorMember(String name, String... owners) {
        this.lookup = new MemberLookup(name, List.of(owners));
    }

    @Override
    public MemberLookup lookup() {
        return lookup;
    }
}
