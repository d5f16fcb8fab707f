package dev.concordat.sample.transfer;

import org.springframework.data.jdbc.repository.query.Query;
import org.springframework.data.repository.Repository;

/** Repository of completed transfers. */
interface TransferRepository extends Repository<Transfer, String> {

    long count();

    /** Counts the prepared transactions in this database. */
    @Query("select count(*) from pg_prepared_xacts where database = current_database()")
    long countPrepared();
}
