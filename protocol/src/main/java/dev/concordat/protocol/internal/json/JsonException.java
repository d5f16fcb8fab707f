package dev.concordat.protocol.internal.json;

import org.jspecify.annotations.Nullable;

/** Thrown if a text is not the expected JSON, or if a value cannot be serialized. */
public final class JsonException extends RuntimeException {

    JsonException(@Nullable String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
