package dev.concordat.verification.tickets.sales;

import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.verification.tickets.Checkpoints;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Reads, modifies and writes balances. The caller must hold the account's lock. */
@Service
class Accounts {

    private final AccountRepository accounts;
    private final PostingRepository postings;
    private final Checkpoints checkpoints;

    Accounts(AccountRepository accounts, PostingRepository postings, Checkpoints checkpoints) {
        this.accounts = accounts;
        this.postings = postings;
        this.checkpoints = checkpoints;
    }

    /** Adds a point, and returns the previous balance. */
    @Transactional
    public long credit(String account, String reference) {
        postings.save(new Posting(reference, account));
        return accounts.getByName(account).balance++;
    }

    @TccBranch(name = "credit", cancel = "restore")
    @Transactional
    public long tryCredit(String account, String reference) {
        long previous = credit(account, reference);
        checkpoints.tried(reference);
        return previous;
    }

    /** Is correct only while the lock of the try is still held. */
    void restore(String account, String reference, long previous) {
        accounts.getByName(account).balance = previous;
        postings.deleteByReference(reference);
        checkpoints.cancelled(reference);
    }
}
