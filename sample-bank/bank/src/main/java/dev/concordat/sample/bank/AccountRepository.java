package dev.concordat.sample.bank;

import java.util.List;
import java.util.Optional;
import org.springframework.data.jdbc.repository.query.Modifying;
import org.springframework.data.jdbc.repository.query.Query;
import org.springframework.data.relational.core.sql.LockMode;
import org.springframework.data.relational.repository.Lock;
import org.springframework.data.repository.ListCrudRepository;

/** Repository of this bank's accounts. */
interface AccountRepository extends ListCrudRepository<Account, Integer> {

    /**
     * Adds to the balance unless it would fall below the held amount. The check and the update are one statement, so no concurrent
     * change can come between them.
     *
     * @return whether the account exists and has sufficient funds
     */
    @Modifying
    @Query("""
            update account set balance_cents = balance_cents + :cents
            where id = :id and balance_cents + :cents >= held_cents
            """)
    boolean add(int id, long cents);

    /** Reserves an amount, and returns whether the account exists and has sufficient funds. */
    @Modifying
    @Query(
            "update account set held_cents = held_cents + :cents where id = :id and balance_cents - :cents >= held_cents")
    boolean hold(int id, long cents);

    /** Frees a reserved amount, and returns whether the account holds that much. */
    @Modifying
    @Query("update account set held_cents = held_cents - :cents where id = :id and held_cents >= :cents")
    boolean release(int id, long cents);

    /** Returns the account after waiting, up to the lock timeout, for the outcome of any prepared change to it. */
    @Lock(LockMode.PESSIMISTIC_READ)
    Optional<Account> findSettledById(int id);

    /**
     * Locks all accounts. The locks wait for prepared changes and are held until the transaction's outcome, which makes a sum over several banks consistent. They are exclusive, because MariaDB releases share locks when a branch is prepared.
     */
    @Query("select * from account order by id for update")
    List<Account> lockAll();

    /** Sums the committed debits of the account since midnight in the database's time zone. */
    @Query("""
            select coalesce(-sum(amount_cents), 0) from ledger_entry
            where account_id = :id and amount_cents < 0 and booked_at >= current_date
            """)
    long debitedToday(int id);
}
