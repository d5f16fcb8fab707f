package dev.concordat.participant.internal.http;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;

/** Reads and replaces the handlers of a built Apache client, classic or asynchronous, for which the library has no API. */
public final class ExecChains {

    private static final String CHAIN = "execChain";

    private ExecChains() {}

    /** Returns the handlers, outermost first; none for any other object. */
    public static List<Object> handlersOf(@Nullable Object client) {
        List<Object> handlers = new ArrayList<>();
        for (Object link = Fields.read(client, CHAIN); link != null; link = Fields.read(link, "next")) {
            handlers.add(Objects.requireNonNull(Fields.read(link, "handler")));
        }
        return handlers;
    }

    /** Replaces the handlers of a client that has some. */
    public static void replace(Object client, List<Object> handlers) {
        Constructor<?> link =
                Objects.requireNonNull(Fields.read(client, CHAIN)).getClass().getDeclaredConstructors()[0];
        Object next = null;
        for (int i = handlers.size() - 1; i >= 0; i--) {
            next = BeanUtils.instantiateClass(link, handlers.get(i), next);
        }
        Fields.write(client, CHAIN, Objects.requireNonNull(next));
    }
}
