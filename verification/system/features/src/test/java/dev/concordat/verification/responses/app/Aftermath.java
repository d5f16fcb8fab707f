package dev.concordat.verification.responses.app;

/**
 * What the starter did after a handler had ended.
 *
 * @param work the outcome of the handler's work, such as {@code KEPT}
 * @param failedSend why the response could not be sent, or empty
 */
public record Aftermath(String work, String failedSend) {

    /** The aftermath of a request outside a global transaction. */
    public static final Aftermath NONE = new Aftermath("", "");
}
