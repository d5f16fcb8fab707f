package dev.concordat.coordinator.web.request;

/** The order of the node's servlet filters. */
public final class FilterOrder {

    public static final int POLL_METRICS = -2;
    public static final int SITE = -1;
    public static final int AUTHENTICATION = 0;
    public static final int BODY_LIMIT = 1;
    public static final int ADMISSION = 2;
    public static final int LEADER = 3;
    public static final int HOT_CALL = 4;

    private FilterOrder() {}
}
