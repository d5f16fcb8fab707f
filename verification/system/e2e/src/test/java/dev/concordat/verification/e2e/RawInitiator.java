package dev.concordat.verification.e2e;

import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.security.SecureRandom;
import java.util.Map;

/** An initiator that uses plain HTTP instead of the starter, as one written in another language would. */
final class RawInitiator {

    private static final String ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

    private final Sample sample;
    private final String transaction = newId();

    RawInitiator(Sample sample) {
        this.sample = sample;
        sample.expectNoRecord(transaction);
    }

    String transaction() {
        return transaction;
    }

    /** Debits bank-a as branch 1; negative to credit. */
    JsonClient.Response debitAtBankA(int account, String amount) {
        return book(sample.stack().bankA().url(), "1", account, "-" + amount);
    }

    /** Credits bank-b as branch 2. */
    JsonClient.Response creditAtBankB(int account, String amount) {
        return book(sample.stack().bankB().url(), "2", account, amount);
    }

    /** Sends a commit request with both branches to the given node. */
    JsonClient.Response commitAt(int node) {
        return sample.http().post(path(node, "commit"), """
                {"branches":[{"branch":"1","participant":"bank-a","vote":"prepared"},
                             {"branch":"2","participant":"bank-b","vote":"prepared"}]}""");
    }

    /** Sends an abort request with both branches to the given node. */
    JsonClient.Response abortAt(int node) {
        return sample.http().post(path(node, "abort"), """
                {"branches":[{"branch":"1","participant":"bank-a"},{"branch":"2","participant":"bank-b"}]}""");
    }

    /** Gives bank-b the order that a coordinator would send for branch 2, and returns its result. */
    String orderBankB(String action) {
        return sample.bankBPolls().order(action, new BranchCall(transaction, "2"));
    }

    private JsonClient.Response book(URI bank, String branch, int account, String amount) {
        String header = "\"%s\";timeout=10000;branch=\"%s\";rules=single-transaction".formatted(transaction, branch);
        return sample.http()
                .post(
                        bank.resolve("/accounts/" + account + "/entries"),
                        "{\"amount\":\"" + amount + "\"}",
                        Map.of("Concordat-Transaction", header));
    }

    private URI path(int node, String verb) {
        return sample.coordinator(node, "/v1/transactions/" + transaction + "/" + verb);
    }

    private static String newId() {
        SecureRandom random = new SecureRandom();
        long millis = System.currentTimeMillis();
        StringBuilder text = new StringBuilder();
        for (int shift = 45; shift >= 0; shift -= 5) {
            text.append(ALPHABET.charAt((int) (millis >>> shift) & 31));
        }
        random.ints(16, 0, 32).forEach(index -> text.append(ALPHABET.charAt(index)));
        return TransactionId.parse(text.toString()).value();
    }
}
