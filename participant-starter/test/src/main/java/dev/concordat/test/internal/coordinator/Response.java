package dev.concordat.test.internal.coordinator;

import org.jspecify.annotations.Nullable;

/** An HTTP status with a body that is sent as JSON. */
record Response(int status, @Nullable Object body) {

    static Response ok(Object body) {
        return new Response(200, body);
    }
}
