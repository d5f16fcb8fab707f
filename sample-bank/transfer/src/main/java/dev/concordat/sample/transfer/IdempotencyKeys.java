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
    private final TransactionTemplate localTemplate;
    private final long leaseSeconds;

    IdempotencyKeys(IdempotencyKeyRepository keys, TransactionTemplate localTemplate, TransferProperties properties) {
        this.keys = keys;
        this.localTemplate = localTemplate;
        this.leaseSeconds = properties.lease().toSeconds();
    }

    /** Claims the key in its own local transaction. Must be called outside a global transaction. */
    Claim claim(String key, String request) {
        try {
            return localTemplate.execute(status -> tryClaim(key, request));
        } catch (PessimisticLockingFailureException e) {
            // The previous attempt's response is prepared, and its outcome is not yet known.
            return new Claim.Busy();
        }
    }

    /** Stores the response to a request that moved no money. Does nothing if the attempt no longer owns the key. */
    void storeResponse(Claim.Owned claim, TransferResponse response) {
        localTemplate.executeWithoutResult(
                status -> keys.storeResponse(claim.key(), claim.attempt(), response.status(), response.body()));
    }

    private Claim tryClaim(String key, String request) {
        if (keys.insertIfAbsent(key, request, leaseSeconds)) {
            return new Claim.Owned(key, 1);
        }
        IdempotencyKey existing = keys.findLocked(key);
        if (!existing.request().equals(request)) {
            return new Claim.Reused();
        }
        if (existing.status() != null && existing.body() != null) {
            return new Claim.Completed(new TransferResponse(existing.status(), existing.body()));
        }
        return keys.takeOver(key, existing.attempt(), leaseSeconds)
                ? new Claim.Owned(key, existing.attempt() + 1)
                : new Claim.Busy();
    }
}
