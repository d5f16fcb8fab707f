package dev.concordat.participant.internal.feature.idempotency;

import org.jspecify.annotations.Nullable;

/**
 * The code that made a call without an explicit name. It is stored with the result.
 *
 * @param bean the singleton that was called, or the first one that the callback captures
 * @param method its name; for an annotated method, with the parameter types
 * @param process identifies the application context in which {@code lambda} is valid
 * @param lambda the class of a lambda or of an anonymous callback, whose name changes with each start or build
 */
record Origin(
        @Nullable String bean,
        String type,
        String method,
        String process,
        @Nullable String lambda) {

    String describe() {
        return type + "." + method + (bean == null ? "" : " with bean '" + bean + "'");
    }
}
