package dev.concordat.sample.transfer;

import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Ensures that each idempotency key gets only one response. This holds across restarts and instances, because an
 * attempt commits its response in the same global transaction as the money, and only while it still owns the key.
 */
@Service
class IdempotencyKeys {

    private final IdempotencyKeyRepository keys;
    private final TransactionTemplate local;
    private final long leaseSeconds;

    IdempotencyKeys(IdempotencyKeyRepository keys, TransactionTemplate local, TransferProperties properties) {
        this.keys = keys;
        this.local = local;
        this.leaseSeconds = properties.lease().toSeconds();
    }

    /** Claims the key in its own local transaction. Must be called outside a global transaction. */
    Claim claim(String key, String request) {
        try {
            return local.execute(status -> tryClaim(key, request));
        } catch (PessimisticLockingFailureException e) {
            // The previous attempt's response is prepared, and its outcome is not yet known.
            return new Claim.Busy();
        }
    }

    /** Stores the response to a request that moved no money. Does nothing if the attempt no longer owns the key. */
    void keep(Claim.Owned claim, Answer answer) {
        local.executeWithoutResult(status -> keys.answer(claim.key(), claim.attempt(), answer.status(), answer.body()));
    }

    private Claim tryClaim(String key, String request) {
        if (keys.open(key, request, leaseSeconds)) {
            return new Claim.Owned(key, 1);
        }
        IdempotencyKey known = keys.findLocked(key);
        if (!known.request().equals(request)) {
            return new Claim.Reused();
        }
        if (known.status() != null && known.body() != null) {
            return new Claim.Answered(new Answer(known.status(), known.body()));
        }
        return keys.takeOver(key, known.attempt(), leaseSeconds)
                ? new Claim.Owned(key, known.attempt() + 1)
                : new Claim.Busy();
    }
}
