package dev.concordat.participant.statements;

import java.util.function.IntConsumer;
import org.springframework.transaction.support.TransactionTemplate;

/** The programs of {@link LostUpdatesContract}, in one data-access library. They work on row 1 of the table {@code article}. */
interface Shop {

    /** Runs its work in a local transaction. */
    TransactionTemplate local();

    /** Reads the article without a lock. */
    Sale read();

    Sale readWithLock();

    /** Its write fails, or changes no row, if the version has changed. */
    Sale readWithVersion();

    /** Subtracts one in SQL. */
    void sellInOneStatement();

    /** An article as the library has read it. */
    record Sale(int available, IntConsumer write, Runnable delete) {

        void sell() {
            write.accept(available - 1);
        }
    }
}
