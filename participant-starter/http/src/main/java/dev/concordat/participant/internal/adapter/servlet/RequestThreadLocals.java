package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Adds a {@link RequestCopy} in {@code RequestContextHolder} to the thread locals of work that runs after the outcome. Work that
 * runs within its request keeps the original.
 */
public record RequestThreadLocals(RegisteredThreadLocals registered) implements RegisteredThreadLocals {

    private static final Logger LOG = LoggerFactory.getLogger(RequestThreadLocals.class);

    @Override
    public Snapshot capture() {
        Snapshot values = registered.capture();
        RequestAttributes copy = RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes servlet
                ? copyOf(servlet)
                : null;
        if (copy == null) {
            return values;
        }
        Thread publisher = Thread.currentThread();
        return work -> {
            boolean inRequest =
                    Thread.currentThread().equals(publisher) && RequestContextHolder.getRequestAttributes() != null;
            // The copy is set last, because the application may have registered the original.
            values.run(inRequest ? work : () -> runWith(copy, work));
        };
    }

    private static @Nullable RequestAttributes copyOf(ServletRequestAttributes original) {
        try {
            return new ServletRequestAttributes(RequestCopy.of(original));
        } catch (RuntimeException e) {
            LOG.debug("Could not copy a request for listeners, probably because it has ended", e);
            return null;
        }
    }

    private static void runWith(RequestAttributes request, Runnable work) {
        RequestAttributes previous = RequestContextHolder.getRequestAttributes();
        RequestContextHolder.setRequestAttributes(request);
        try {
            work.run();
        } finally {
            RequestContextHolder.setRequestAttributes(previous);
        }
    }
}
