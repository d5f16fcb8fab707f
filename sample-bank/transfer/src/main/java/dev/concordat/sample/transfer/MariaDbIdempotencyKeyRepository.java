package dev.concordat.sample.transfer;

import org.springframework.context.annotation.Profile;
import org.springframework.data.jdbc.repository.query.Modifying;
import org.springframework.data.jdbc.repository.query.Query;

/** The same queries in MariaDB's dialect. */
@Profile("mariadb")
interface MariaDbIdempotencyKeyRepository extends IdempotencyKeyRepository {

    @Override
    @Query("select * from idempotency_key where `key` = :key lock in share mode")
    IdempotencyKey findLocked(String key);

    @Override
    @Modifying
    @Query("""
            insert ignore into idempotency_key (`key`, request, attempt, leased_until)
            values (:key, :request, 1, utc_timestamp(6) + interval :leaseSeconds second)
            """)
    boolean insertIfAbsent(String key, String request, long leaseSeconds);

    @Override
    @Modifying
    @Query("""
            update idempotency_key
            set attempt = attempt + 1, leased_until = utc_timestamp(6) + interval :leaseSeconds second
            where `key` = :key and attempt = :attempt and status is null and leased_until < utc_timestamp(6)
            """)
    boolean takeOver(String key, int attempt, long leaseSeconds);

    @Override
    @Modifying
    @Query("""
            update idempotency_key set status = :status, body = :body
            where `key` = :key and attempt = :attempt and status is null
            """)
    boolean storeResponse(String key, int attempt, int status, String body);
}
