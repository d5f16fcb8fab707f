package dev.concordat.protocol;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: body of {@code POST /v1/cuts}. A cut is one snapshot per database, all of which show the same global transactions.
 *
 * @param participants their names; {@link #ALL} adds all that consent
 * @param timeout how long the snapshots stay open unless they are released
 * @param pin the instance that must take its participant's snapshots; if absent, the leader chooses
 * @param gates the gates that the caller has closed at other clusters, as those returned them
 * @param restorePoint the name of a restore point to create instead of snapshots
 */
public record CutRequest(
        List<String> participants,
        @Nullable Duration timeout,
        @Nullable Pin pin,
        @Nullable List<GateView> gates,
        @Nullable String restorePoint) {

    /** Path of the request. {@code DELETE} of a cut's id below it releases the cut. */
    public static final String PATH = "/v1/cuts";

    /** Stands for all participants that consent. */
    public static final String ALL = "*";

    /** The longest time that a request for a cut or a gate is queued. The response follows within two more seconds. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** One instance of a participant, identified by the channel on which it polls. */
    public record Pin(String participant, String channel) {}

    public CutRequest {
        participants = List.copyOf(participants);
    }

    /** Creates a request for snapshots in a single cluster. */
    public CutRequest(List<String> participants, @Nullable Duration timeout) {
        this(participants, timeout, null, null, null);
    }
}
