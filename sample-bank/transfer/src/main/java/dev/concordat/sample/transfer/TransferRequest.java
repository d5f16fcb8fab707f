package dev.concordat.sample.transfer;

import dev.concordat.sample.Problem;
import dev.concordat.sample.ProblemException;
import org.jspecify.annotations.Nullable;

/**
 * The body of a transfer request. All fields are strings, and only their presence is checked here.
 *
 * @param from the account to debit
 * @param to the account to credit
 * @param amount the amount to transfer
 */
record TransferRequest(String from, String to, String amount) {

    TransferRequest(@Nullable String from, @Nullable String to, @Nullable String amount) {
        this.from = required("from", from);
        this.to = required("to", to);
        this.amount = required("amount", amount);
    }

    /** Returns the form that is stored with an idempotency key. It does not depend on the JSON's white space. */
    String canonical() {
        return from.length() + ":" + from + to.length() + ":" + to + amount;
    }

    private static String required(String field, @Nullable String value) {
        if (value == null) {
            throw new ProblemException(Problem.invalidRequest(
                    "The field " + field + " is missing; send from, to and amount, each as a string."));
        }
        return value;
    }
}
