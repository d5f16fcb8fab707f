package dev.concordat.coordinator.dispatch.http;

import java.io.IOException;

/**
 * Signals that a response exceeds the size limit. It is thrown through the HTTP client, which then closes the
 * connection.
 */
final class OversizeException extends IOException {

    OversizeException(int max) {
        super("the answer is larger than " + max + " bytes");
    }
}
