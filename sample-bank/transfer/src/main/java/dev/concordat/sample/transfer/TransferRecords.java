package dev.concordat.sample.transfer;

import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Stores a transfer as this service's own branch of the global transaction. */
@Service
class TransferRecords {

    private final JdbcAggregateTemplate aggregates;

    TransferRecords(JdbcAggregateTemplate aggregates) {
        this.aggregates = aggregates;
    }

    @Transactional
    void write(Transfer transfer) {
        aggregates.insert(transfer);
    }
}
