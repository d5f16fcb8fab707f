package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.support.WarnOnce;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.mvc.annotation.ResponseStatusExceptionResolver;

/**
 * Passes an exception of the starter that the application has not handled to Spring MVC's resolvers again, as its {@linkplain
 * ExceptionStatus error response}. They send it as they do Spring's own: as problem details if those are enabled, or else as
 * the error page.
 */
public final class ExceptionStatusResolver implements HandlerExceptionResolver {

    private static final Logger LOG = LoggerFactory.getLogger(ExceptionStatusResolver.class);

    private final List<HandlerExceptionResolver> resolvers;
    private final WarnOnce warned = new WarnOnce(Duration.ofSeconds(10));

    private ExceptionStatusResolver(List<HandlerExceptionResolver> resolvers) {
        this.resolvers = resolvers;
    }

    /** Inserts the resolver after the application's exception handlers, and before {@code @ResponseStatus} is evaluated. */
    public static final class Registration implements WebMvcConfigurer {

        @Override
        public void extendHandlerExceptionResolvers(List<HandlerExceptionResolver> resolvers) {
            for (int index = 0; index < resolvers.size(); index++) {
                if (resolvers.get(index) instanceof ResponseStatusExceptionResolver) {
                    resolvers.add(index, new ExceptionStatusResolver(List.copyOf(resolvers)));
                    return;
                }
            }
        }
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception thrown) {
        ErrorResponseException error = ExceptionStatus.find(thrown).orElse(null);
        if (error == null || response.isCommitted()) {
            return null;
        }
        ModelAndView resolved = resolvers.stream()
                .map(resolver -> resolver.resolveException(request, response, handler, error))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (resolved != null) {
            log(error.getStatusCode().value(), thrown);
        }
        return resolved;
    }

    /** The container does not log a resolved exception, and the response omits its message. */
    private void log(int status, Exception thrown) {
        if (warned.tryAcquire(status + " " + thrown.getClass().getName())) {
            LOG.warn("Responded to an unhandled exception of a global transaction, status={}", status, thrown);
        } else {
            LOG.debug("Responded to an unhandled exception of a global transaction, status={}", status, thrown);
        }
    }
}
