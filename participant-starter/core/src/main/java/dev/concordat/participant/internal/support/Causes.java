package dev.concordat.participant.internal.support;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Walks the causes of an exception. */
public final class Causes {

    /** Ends a cycle. */
    private static final int MAX_DEPTH = 32;

    private Causes() {}

    /** Returns the exception itself, and then its causes. */
    public static List<Throwable> of(@Nullable Throwable thrown) {
        List<Throwable> chain = new ArrayList<>();
        for (Throwable cause = thrown; cause != null && chain.size() < MAX_DEPTH; cause = cause.getCause()) {
            chain.add(cause);
        }
        return chain;
    }

    /** Returns those of this type among the exception and its causes, outermost first. */
    public static <T extends Throwable> Stream<T> find(@Nullable Throwable thrown, Class<T> type) {
        return of(thrown).stream().filter(type::isInstance).map(type::cast);
    }

    /** Returns the exceptions of this type that the exception or one of its causes has suppressed. */
    public static <T extends Throwable> Stream<T> findSuppressed(@Nullable Throwable thrown, Class<T> type) {
        return of(thrown).stream()
                .flatMap(cause -> Stream.of(cause.getSuppressed()))
                .filter(type::isInstance)
                .map(type::cast);
    }
}
