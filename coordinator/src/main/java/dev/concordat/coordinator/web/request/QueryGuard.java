package dev.concordat.coordinator.web.request;

import dev.concordat.coordinator.web.problem.Problem;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/** Rejects unknown and repeated query parameters, so that a typo cannot widen a search. */
public final class QueryGuard implements HandlerInterceptor {

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        if (handler instanceof HandlerMethod method) {
            Set<String> declared = Arrays.stream(method.getMethodParameters())
                    .filter(parameter -> parameter.hasParameterAnnotation(RequestParam.class))
                    .map(MethodParameter::getParameter)
                    .map(java.lang.reflect.Parameter::getName)
                    .collect(Collectors.toSet());
            request.getParameterMap().forEach((name, values) -> check(name, values, declared));
        }
        return true;
    }

    private static void check(String name, String[] values, Set<String> declared) {
        if (!declared.contains(name)) {
            throw Problem.INVALID_REQUEST.because(
                    "The query parameter " + Texts.quote(name) + " is not known here; leave it out.");
        }
        if (values.length != 1) {
            throw Problem.INVALID_REQUEST.because(
                    "The query parameter " + Texts.quote(name) + " is repeated; give it once.");
        }
    }
}
