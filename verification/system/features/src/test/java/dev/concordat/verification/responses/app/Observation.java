package dev.concordat.verification.responses.app;

/**
 * What a handler knows after a step.
 *
 * @param exception the class of the step's exception, or empty
 * @param header the values of the header that the steps set
 * @param written the bytes that the handler has written since the last reset, by its own count
 * @param declared the length that it has declared, or -1
 * @param ended whether it has closed the body, reached the declared length, sent an error, redirected or forwarded
 */
public record Observation(
        String exception,
        boolean committed,
        int status,
        String charset,
        String header,
        long written,
        long declared,
        boolean hasWriter,
        boolean ended) {

    /** The state before the first step. */
    public static final Observation INITIAL = new Observation("", false, 200, "", "", 0, -1, false, false);
}
