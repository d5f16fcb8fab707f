package dev.concordat.verification.conversations.bank;

import java.util.List;

/**
 * A transaction that posts to the same account in several banks.
 *
 * @param steps each is a bank's URL, {@link #LOCAL} or {@link #PAUSE}
 */
public record Transfer(int account, List<String> steps) {

    /** Posts in the initiator's own database. */
    static final String LOCAL = "local";

    /** Waits until the test resumes the transfers of this account. */
    static final String PAUSE = "pause";

    static Transfer of(int account, String... steps) {
        return new Transfer(account, List.of(steps));
    }
}
