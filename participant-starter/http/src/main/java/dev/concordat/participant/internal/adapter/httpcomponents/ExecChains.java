package dev.concordat.participant.internal.adapter.httpcomponents;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;

/** Reads and replaces the handlers of a built Apache client, classic or asynchronous, for which the library has no API. */
public final class ExecChains {

    private ExecChains() {}

    /** Returns the handlers, outermost first; none for any other object. */
    public static List<Object> handlersOf(@Nullable Object client) {
        List<Object> handlers = new ArrayList<>();
        for (Object link = HttpComponentsMember.CHAIN.getUnlessForeign(client);
                link != null;
                link = HttpComponentsMember.NEXT.get(link)) {
            handlers.add(Objects.requireNonNull(HttpComponentsMember.HANDLER.get(link)));
        }
        return handlers;
    }

    /** Replaces the handlers of a client that has some. */
    public static void replace(Object client, List<Object> handlers) {
        Constructor<?> link = Objects.requireNonNull(HttpComponentsMember.CHAIN.getUnlessForeign(client))
                .getClass()
                .getDeclaredConstructors()[0];
        Object next = null;
        for (int i = handlers.size() - 1; i >= 0; i--) {
            next = BeanUtils.instantiateClass(link, handlers.get(i), next);
        }
        HttpComponentsMember.CHAIN.set(client, Objects.requireNonNull(next));
    }
}
