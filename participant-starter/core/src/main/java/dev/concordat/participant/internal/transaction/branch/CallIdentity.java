package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.ParticipantName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a call and its retry have in common. The host is missing, because a retry may go to another instance.
 *
 * @param checksum of the body; zero if the client does not show it
 * @param participant the participant that has responded at the call's address, if any
 */
public record CallIdentity(
        @Nullable String method,
        @Nullable String path,
        @Nullable String query,
        long checksum,
        @Nullable ParticipantName participant) {

    boolean isRepeatedBy(CallIdentity later) {
        return Objects.equals(method, later.method)
                && Objects.equals(path, later.path)
                && Objects.equals(query, later.query)
                && checksum == later.checksum
                && (participant == null || later.participant == null || participant.equals(later.participant));
    }
}
