package dev.concordat.sample.transfer;

import dev.concordat.sample.Money;
import dev.concordat.sample.Problem;
import dev.concordat.sample.ProblemException;
import java.util.function.Consumer;
import org.springframework.http.ProblemDetail;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClientException;
import org.springframework.web.client.RestClientResponseException;

/** Posts entries at the banks and translates their failures into this service's problems, which abort the transfer. */
@Component
class BankGateway {

    private final Banks banks;

    BankGateway(Banks banks) {
        this.banks = banks;
    }

    /**
     * Posts an amount, negative for a debit, as a branch of the current global transaction.
     *
     * @throws ProblemException if the bank rejects the entry or returns no usable response
     */
    void postEntry(AccountRef account, Money amount) {
        call(account, bank -> bank.postEntry(account.number(), new BankClient.Entry(amount)));
    }

    /** Reserves an amount until the current saga ends. */
    void hold(AccountRef account, Money amount) {
        call(account, bank -> bank.hold(account.number(), new BankClient.Entry(amount)));
    }

    /** Debits the amount that the current saga has reserved. */
    void debitHeld(AccountRef account, Money amount) {
        call(account, bank -> bank.debitHeld(account.number(), new BankClient.Entry(amount)));
    }

    private void call(AccountRef account, Consumer<BankClient> request) {
        try {
            request.accept(banks.of(account));
        } catch (RestClientResponseException e) {
            throw new ProblemException(refusal(account, e));
        } catch (RestClientException e) {
            throw new ProblemException(Problems.aborted(account.bank() + " returned no usable response"));
        }
    }

    private static String slugOf(RestClientResponseException e) {
        try {
            ProblemDetail response = e.getResponseBodyAs(ProblemDetail.class);
            return response == null ? "" : Problem.slugOf(response);
        } catch (RestClientException unreadable) {
            // Such as the error page of a proxy.
            return "";
        }
    }

    private static Problem refusal(AccountRef account, RestClientResponseException e) {
        String slug = slugOf(e);
        return switch (slug) {
            case "insufficient-funds" -> Problems.insufficientFunds(account);
            case "account-unknown" -> Problems.accountUnknown(account.toString());
            default ->
                Problems.aborted("%s returned %d %s"
                        .formatted(account.bank(), e.getStatusCode().value(), slug));
        };
    }
}
