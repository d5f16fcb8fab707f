package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: body of {@code POST /v1/waits}, the current lock waits in one database of an instance. It replaces the
 * previous report of the same source. A source sends its next report only after the response, and observes the waits
 * after it too.
 *
 * @param source identifies the reporter within its participant
 * @param waits the statements that have been blocked for a while
 * @param holds the local transactions that have been open for a while and are not prepared
 */
public record WaitsRequest(String participant, String source, List<Wait> waits, List<Hold> holds) {

    /** The path of the request. */
    public static final String PATH = "/v1/waits";

    /** Maximum number of waits, and of holds, in one report. */
    public static final int MAX_ITEMS = 1_000;

    /**
     * A statement that waits for one holder, which is a prepared branch or a session.
     *
     * @param id identifies one wait of one statement within its source
     * @param cluster the cluster that owns the transaction, if that is not the one that receives the report
     * @param tables the tables that the statement waits for, if known
     * @param holder the transaction of the prepared branch
     * @param holderBranch the id of the prepared branch
     * @param holderParticipant the participant of the prepared branch
     * @param session the holder's session, if it is not prepared
     */
    public record Wait(
            String id,
            String transaction,
            @Nullable String cluster,
            @Nullable String tables,
            @Nullable String holder,
            @Nullable String holderBranch,
            @Nullable String holderParticipant,
            @Nullable String session) {}

    /**
     * An open local transaction.
     *
     * @param session names the database and the server process
     */
    public record Hold(String transaction, String session) {}
}
