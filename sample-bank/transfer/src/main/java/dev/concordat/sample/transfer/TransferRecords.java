package dev.concordat.sample.transfer;

import org.jspecify.annotations.Nullable;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Stores a transfer and its response as this service's own branch of the global transaction. */
@Service
class TransferRecords {

    private final JdbcAggregateTemplate aggregates;
    private final IdempotencyKeyRepository keys;

    TransferRecords(JdbcAggregateTemplate aggregates, IdempotencyKeyRepository keys) {
        this.aggregates = aggregates;
        this.keys = keys;
    }

    /**
     * Writes both in one local transaction, so that they become visible together with the money. Call it last in the
     * global transaction.
     *
     * @param claim absent if the client sent no key
     * @throws IllegalStateException if another attempt has taken over the key; the transfer must then abort
     */
    @Transactional
    void write(Transfer transfer, Claim.@Nullable Owned claim, TransferResponse response) {
        if (claim != null && !keys.storeResponse(claim.key(), claim.attempt(), response.status(), response.body())) {
            throw new IllegalStateException("another attempt has taken over the idempotency key");
        }
        aggregates.insert(transfer);
    }
}
