package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.context.ConnectionFailures;
import dev.concordat.participant.internal.transaction.incoming.RefusalLog;
import dev.concordat.participant.internal.transaction.incoming.RefusalResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.http.converter.HttpMessageNotWritableException;
import org.springframework.web.HttpMediaTypeNotAcceptableException;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Responds with the reason when the work of a call in a global transaction was refused. It runs before the
 * application's exception handlers, so that a catch-all handler cannot hide from the caller that nothing was done.
 * For the same reason it records {@link ConnectionFailures}. Requests outside global transactions are left to the application.
 *
 * <p>An exception normally replaces the withheld response. If a handler has flushed its own response, such as a file, and Spring MVC
 * only finds no converter for the value that it also returns, the response stays, as in a container.
 */
public final class RefusalResolver implements HandlerExceptionResolver, Ordered {

    private final RefusalLog log = new RefusalLog();

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 100;
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception thrown) {
        ConnectionFailures.onHandlerException(thrown);
        BranchContextFilter.onHandlerException(request, thrown);
        if (isMissingConverter(thrown)) {
            BranchesResponse.restoreFlushed(response);
        }
        Optional<RefusalResponse> refused = RefusalResponse.from(thrown);
        if (!BranchContextFilter.isInTransaction(request) || refused.isEmpty()) {
            return null;
        }
        BranchesResponse.reopen(response);
        if (response.isCommitted()) {
            return null;
        }
        log.warn(refused.get());
        try {
            Problems.send(response, refused.get().problem());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ModelAndView();
    }

    /** A converter that fails halfway through the body gives its failure as the cause. */
    private static boolean isMissingConverter(Exception thrown) {
        return thrown instanceof HttpMediaTypeNotAcceptableException
                || (thrown instanceof HttpMessageNotWritableException && thrown.getCause() == null);
    }
}
