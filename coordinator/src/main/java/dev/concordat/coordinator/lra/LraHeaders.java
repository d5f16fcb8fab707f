package dev.concordat.coordinator.lra;

/** The HTTP headers of the LRA specification and of Narayana's API. */
final class LraHeaders {

    static final String CONTEXT = "Long-Running-Action";
    static final String PARENT = "Long-Running-Action-Parent";
    static final String ENDED = "Long-Running-Action-Ended";
    static final String RECOVERY = "Long-Running-Action-Recovery";
    static final String API_VERSION = "Narayana-LRA-API-version";
    static final String PARTICIPANT_DATA = "Narayana-LRA-Participant-Data";
    static final String PARTICIPANT_LINK = "Narayana-LRA-Participant-Link";

    private LraHeaders() {}
}
