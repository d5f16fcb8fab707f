package dev.concordat.verification.endings.app;

/** What lies between a handler and its caller. The filters precede the starter's, except for the ETag filter. */
public enum Surrounding {
    NOTHING(false),
    FILTER_REWRITES_URL(false),
    ETAG_FILTER(false),
    PROXY(false),
    ERROR_PAGE_SUCCEEDS(true),
    ERROR_PAGE_REDIRECTS(true),
    ERROR_PAGE_FAILS(true),
    FILTER_SWALLOWS(true),
    FILTER_REDIRECTS(true),
    FILTER_FORWARDS(true),
    PROXY_SUCCEEDS(true),
    PROXY_FAILS(true);

    private final boolean changesStatus;

    Surrounding(boolean changesStatus) {
        this.changesStatus = changesStatus;
    }

    public boolean changesStatus() {
        return changesStatus;
    }
}
