package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.ParticipantName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a call and its retry have in common. What is unknown does not match, because a commit would then lack the work of a different call.
 *
 * @param body equal only for the same content; null if the client does not show it
 * @param participant the participant that has responded at the call's address, if any
 */
public record CallIdentity(
        @Nullable String method,
        @Nullable String authority,
        @Nullable String path,
        @Nullable String query,
        @Nullable Object body,
        @Nullable ParticipantName participant) {

    boolean isRepeatedBy(CallIdentity later) {
        return Objects.equals(method, later.method)
                && Objects.equals(path, later.path)
                && Objects.equals(query, later.query)
                && body != null
                && body.equals(later.body)
                && hasSameService(later);
    }

    /** Above a load balancer, the authority names the service and not an instance. */
    private boolean hasSameService(CallIdentity later) {
        return Objects.equals(authority, later.authority)
                || (participant != null && participant.equals(later.participant));
    }
}
