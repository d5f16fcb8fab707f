package dev.concordat.participant;

import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown when a consistent read cannot take its snapshot or loses it, for example during a failover or after a database
 * restart. The read wrote nothing, so it is always safe to call the method again.
 *
 * @see GlobalTransactional#snapshot()
 */
@ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
public class SnapshotUnavailableException extends BranchRefusedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message states the cause. A read has no transaction id, so the id consists of zeros. */
    public SnapshotUnavailableException(String detail, @Nullable Throwable cause) {
        super(NO_ID, "The snapshot is unavailable: " + detail, cause);
    }
}
