package dev.concordat.coordinator.runtime;

/** Where a long poll waits, which determines how much heap it holds. */
public enum PollMode {
    /** Outside the servlet, with about 12 KB, or up to 60 KB with TLS. */
    DEFERRED(2),

    /** Inside the servlet, with the 120 KB of any open request. HTTP/2 and Tomcat's access log need this. */
    IN_SERVLET(1);

    private final int pollsPerRequest;

    PollMode(int pollsPerRequest) {
        this.pollsPerRequest = pollsPerRequest;
    }

    /** Returns how many open polls take the space of one open request. */
    public int pollsPerRequest() {
        return pollsPerRequest;
    }
}
