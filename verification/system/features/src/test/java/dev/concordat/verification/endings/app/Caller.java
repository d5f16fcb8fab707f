package dev.concordat.verification.endings.app;

/** The kinds of caller. A hiding one has an interceptor that turns every error into 200. */
public enum Caller {
    REST_CLIENT,
    WEB_CLIENT,
    TEMPLATE_WITH_OTHER_INTERCEPTORS,
    TEMPLATE_WITHOUT_INTERCEPTORS,
    CLIENT_THAT_FOLLOWS_REDIRECTS,
    EARLY_PREPARE,
    SAGA,
    HIDING_REST_CLIENT,
    HIDING_TEMPLATE,
    HIDING_WEB_CLIENT,
    /** Follows redirects and counts a success, without reading any header. */
    PLAIN,
    /** Applies the manual's rule for the header {@code Concordat-Call}. */
    PLAIN_READING_HEADERS;

    public boolean isPlain() {
        return name().startsWith("PLAIN");
    }

    public boolean hidesErrors() {
        return name().startsWith("HIDING");
    }
}
