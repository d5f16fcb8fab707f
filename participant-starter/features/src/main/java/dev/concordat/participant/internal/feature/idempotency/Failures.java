package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.support.Supertypes;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatusCode;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.context.request.RequestContextHolder;

/** Recognizes a call that reports its failure without throwing. Types are matched by name, because their libraries are optional. */
final class Failures {

    private static final int FIRST_ERROR_STATUS = 400;
    private static final boolean WEB = ClassUtils.isPresent(
            "org.springframework.web.context.request.RequestContextHolder", Failures.class.getClassLoader());

    private Failures() {}

    /** Whether the result of a call is an error. */
    static boolean isFailure(@Nullable Object result) {
        return result != null && Supertypes.of(result.getClass()).anyMatch(type -> isFailure(type, result));
    }

    private static boolean isFailure(Class<?> type, Object value) {
        return switch (type.getName()) {
            case "java.lang.Throwable",
                    "org.springframework.http.ProblemDetail",
                    "org.springframework.web.ErrorResponse" -> true;
            case "java.util.Optional" -> isFailure(((Optional<?>) value).orElse(null));
            case "org.springframework.http.HttpStatusCode" -> Web.isError(value);
            case "org.springframework.http.ResponseEntity" -> isFailure(get(type, "getStatusCode", value));
            case "org.springframework.web.servlet.ModelAndView" -> isFailure(get(type, "getStatus", value));
            case "io.vavr.control.Try" -> Objects.equals(get(type, "isFailure", value), true);
            case "io.vavr.control.Either", "arrow.core.Either" -> Objects.equals(get(type, "isLeft", value), true);
            default -> false;
        };
    }

    /** Whether the servlet response among the arguments, or that of the thread's request, has an error status. */
    static boolean hasErrorStatus(List<@Nullable Object> arguments) {
        return Stream.concat(arguments.stream(), Stream.ofNullable(WEB ? Web.response() : null))
                .anyMatch(value ->
                        value != null && Supertypes.of(value.getClass()).anyMatch(type -> hasErrorStatus(type, value)));
    }

    private static boolean hasErrorStatus(Class<?> type, Object value) {
        try {
            return type.getName().equals("jakarta.servlet.http.HttpServletResponse")
                    && get(type, "getStatus", value) instanceof Integer status
                    && status >= FIRST_ERROR_STATUS;
        } catch (IllegalStateException recycled) {
            // The call outlives the request that started it.
            return false;
        }
    }

    private static @Nullable Object get(Class<?> type, String getter, Object value) {
        Method method = ClassUtils.getMethodIfAvailable(type, getter);
        return method == null ? null : ReflectionUtils.invokeMethod(method, value);
    }

    /** Loaded only if Spring Web is on the class path. */
    private static final class Web {

        static boolean isError(Object status) {
            return ((HttpStatusCode) status).isError();
        }

        static @Nullable Object response() {
            Object request = RequestContextHolder.getRequestAttributes();
            return request == null ? null : get(request.getClass(), "getResponse", request);
        }
    }
}
