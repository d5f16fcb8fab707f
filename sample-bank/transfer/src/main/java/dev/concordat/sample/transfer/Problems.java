package dev.concordat.sample.transfer;

import dev.concordat.sample.Money;
import dev.concordat.sample.Problem;
import org.springframework.http.HttpStatus;

/** Creates the error responses of the transfer service. */
final class Problems {

    private Problems() {}

    static Problem amountInvalid(String detail) {
        return new Problem(HttpStatus.UNPROCESSABLE_CONTENT, "amount-invalid", "Invalid amount", detail);
    }

    static Problem sameAccount() {
        return new Problem(
                HttpStatus.UNPROCESSABLE_CONTENT,
                "same-account",
                "Same account twice",
                "Money cannot be moved from an account to itself; correct from or to.");
    }

    static Problem accountUnknown(String account) {
        return new Problem(
                HttpStatus.NOT_FOUND,
                "account-unknown",
                "Unknown account",
                "There is no account %s; accounts are named as in bank-a/7.".formatted(account));
    }

    static Problem approvalUnknown(String id) {
        return new Problem(
                HttpStatus.NOT_FOUND,
                "approval-unknown",
                "Unknown approval",
                "There is no approval %s; use the id that POST /approvals returned.".formatted(id));
    }

    static Problem insufficientFunds(AccountRef account) {
        return new Problem(
                HttpStatus.CONFLICT,
                "insufficient-funds",
                "Insufficient funds",
                "%s has insufficient funds; nothing was moved. Send a smaller amount.".formatted(account));
    }

    static Problem dailyLimitExceeded(int customer, Money limit) {
        return new Problem(
                HttpStatus.CONFLICT,
                "daily-limit-exceeded",
                "Daily limit exceeded",
                "Customer %d may send %s a day from all banks together; nothing was moved. Send less, or wait a day."
                        .formatted(customer, limit));
    }

    static Problem aborted(String reason) {
        return new Problem(
                HttpStatus.CONFLICT,
                "transaction-aborted",
                "Transfer aborted",
                "Nothing was moved, and nothing of it ever will be (%s). Send it again as a new transfer, with a new"
                                .formatted(reason)
                        + " Idempotency-Key.");
    }

    static Problem outcomeUnknown() {
        return new Problem(
                HttpStatus.SERVICE_UNAVAILABLE,
                "outcome-unknown",
                "Outcome unknown",
                "The coordinators did not confirm the outcome of this transfer. Resend it with"
                        + " the same Idempotency-Key until you get a different response. Without a key,"
                        + " query a coordinator for the transaction before you resend it.");
    }

    static Problem requestInProgress() {
        return new Problem(
                HttpStatus.CONFLICT,
                "request-in-progress",
                "Request in progress",
                "The first request with this Idempotency-Key is still in progress; retry in a second.");
    }

    static Problem keyReused() {
        return new Problem(
                HttpStatus.UNPROCESSABLE_CONTENT,
                "idempotency-key-reused",
                "Idempotency-Key used before",
                "This Idempotency-Key was used for another transfer; use a new key for a new transfer.");
    }
}
