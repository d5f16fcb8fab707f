package dev.concordat.participant.internal.support;

import java.util.stream.Stream;

/** Walks a type hierarchy, for matching the types of optional libraries by name. */
public final class Supertypes {

    private Supertypes() {}

    /** Returns the type itself, then its superclasses and interfaces, depth first. An interface may occur repeatedly. */
    public static Stream<Class<?>> of(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(Supertypes::of));
    }
}
