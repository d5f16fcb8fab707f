package dev.concordat.sample.bank;

import java.util.Optional;
import org.springframework.data.jdbc.repository.query.Modifying;
import org.springframework.data.jdbc.repository.query.Query;
import org.springframework.data.repository.ListCrudRepository;

/** Repository of this bank's accounts. */
interface AccountRepository extends ListCrudRepository<Account, Integer> {

    /**
     * Adds to the balance unless it would become negative. The check and the update are one statement, so no concurrent
     * change can come between them.
     *
     * @return whether the account exists and has sufficient funds
     */
    @Modifying
    @Query("""
            update account set balance_cents = balance_cents + :cents
            where id = :id and balance_cents + :cents >= 0
            """)
    boolean add(int id, long cents);

    /** Returns the account after waiting, up to {@code lock_timeout}, for the outcome of any prepared change to it. */
    @Query("select * from account where id = :id for share")
    Optional<Account> findSettled(int id);

    /**
     * Sums the current and opening balances under share locks. The locks wait for prepared changes and are held until
     * the transaction's outcome, which makes a sum over several banks consistent.
     */
    @Query("""
            select coalesce(sum(balance_cents), 0) as balance_cents, coalesce(sum(initial_cents), 0) as initial_cents
            from (select balance_cents, initial_cents from account order by id for share) as locked
            """)
    Totals lockedTotals();

    /** Sums the balances without waiting for locks, so a sum over several banks may be inconsistent. */
    @Query("""
            select coalesce(sum(balance_cents), 0) as balance_cents, coalesce(sum(initial_cents), 0) as initial_cents
            from account
            """)
    Totals totals();

    /** Counts the prepared transactions in this database, except those of the given global transaction. */
    @Query("""
            select count(*) from pg_prepared_xacts
            where database = current_database() and gid not like '%' || :except || '%'
            """)
    long countPrepared(String except);
}
