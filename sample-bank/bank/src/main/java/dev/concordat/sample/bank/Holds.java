package dev.concordat.sample.bank;

import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.sample.ProblemException;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Service;

/** Reserves funds as a step of a saga. Unlike a prepared debit, a hold locks no row while the saga waits. Thread-safe. */
@Service
@Profile("approvals")
class Holds {

    private final AccountRepository accounts;

    Holds(AccountRepository accounts) {
        this.accounts = accounts;
    }

    /**
     * Reserves an amount. It needs no confirm, because the saga commits only together with the debit of the held amount.
     *
     * @throws ProblemException if the account does not exist or has insufficient funds
     */
    @TccBranch(name = "hold-funds", cancel = "release")
    public void hold(int account, long cents) {
        if (!accounts.hold(account, cents)) {
            throw Accounts.refusal(accounts, account);
        }
    }

    void release(int account, long cents) {
        accounts.release(account, cents);
    }
}
