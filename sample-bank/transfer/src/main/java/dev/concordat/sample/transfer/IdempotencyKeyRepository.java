package dev.concordat.sample.transfer;

import org.springframework.context.annotation.Profile;
import org.springframework.data.jdbc.repository.query.Modifying;
import org.springframework.data.jdbc.repository.query.Query;
import org.springframework.data.repository.Repository;

/** Repository of idempotency keys. Leases use the database's clock, so that all instances of this service agree. */
@Profile("!mariadb")
interface IdempotencyKeyRepository extends Repository<IdempotencyKey, String> {

    /**
     * Returns the key's current state. Waits up to the lock timeout for a response that is prepared, because a
     * client that has received a response must receive the same one again.
     */
    @Query("select * from idempotency_key where key = :key for share")
    IdempotencyKey findLocked(String key);

    /** Inserts the key and returns whether it was new. */
    @Modifying
    @Query("""
            insert into idempotency_key (key, request, attempt, leased_until)
            values (:key, :request, 1, now() + make_interval(secs => :leaseSeconds))
            on conflict do nothing
            """)
    boolean insertIfAbsent(String key, String request, long leaseSeconds);

    /** Takes over the key if the previous attempt's lease expired without a response, and returns whether it did. */
    @Modifying
    @Query("""
            update idempotency_key
            set attempt = attempt + 1, leased_until = now() + make_interval(secs => :leaseSeconds)
            where key = :key and attempt = :attempt and status is null and leased_until < now()
            """)
    boolean takeOver(String key, int attempt, long leaseSeconds);

    /** Stores the response if this attempt still owns the key, and returns whether it did. */
    @Modifying
    @Query("""
            update idempotency_key set status = :status, body = :body
            where key = :key and attempt = :attempt and status is null
            """)
    boolean storeResponse(String key, int attempt, int status, String body);
}
