package dev.concordat.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: body of {@code POST /v1/waits}, the current lock waits in one database of an instance. It replaces the
 * previous report of the same {@code instance}.
 *
 * @param instance identifies the reporter within its participant
 * @param waits the statements that have been blocked for a while
 * @param holds the local transactions that have been open for a while and are not prepared
 * @param after the latest {@linkplain WaitsResponse#receipt() receipt} that the instance had before it observed these waits, or
 *     {@link #NO_RECEIPT}. Without it, the leader assumes that they were observed after the previous report arrived
 */
public record WaitsRequest(
        String participant,
        String instance,
        List<Wait> waits,
        List<Hold> holds,
        @Nullable String after) {

    /** The value of {@code after} until the first response. */
    public static final String NO_RECEIPT = "none";

    /** The path of the request. */
    public static final String PATH = "/v1/waits";

    /** Maximum number of waits, and of holds, in one report. */
    public static final int MAX_ITEMS = 1_000;

    /**
     * A statement that waits for one holder.
     *
     * @param id identifies one wait of one statement within its instance. Its JSON name is {@code wait}
     * @param cluster the cluster that owns the transaction, if that is not the one that receives the report
     * @param tables the tables that the statement waits for, if known
     */
    public record Wait(
            String transaction,
            @Nullable String branch,
            @JsonProperty("wait") String id,
            Holder holder,
            @Nullable String cluster,
            @Nullable String tables) {}

    /** The holder of a database lock: a prepared branch, or else a server process, which some instance may report as a hold. */
    public record Holder(
            @Nullable String transaction,
            @Nullable String branch,
            @Nullable String participant,
            @Nullable String server,
            @Nullable Integer pid) {}

    /** An open local transaction in a process of a database server. */
    public record Hold(String transaction, String server, int pid) {}
}
