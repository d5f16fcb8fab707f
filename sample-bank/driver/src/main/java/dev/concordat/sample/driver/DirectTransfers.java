package dev.concordat.sample.driver;

import dev.concordat.sample.driver.JsonClient.Response;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** Makes transfers as a plain REST caller: directly at the two banks, without the transfer service or a starter. Thread-safe. */
public final class DirectTransfers {

    private static final Duration DECISION_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final JsonClient client = new JsonClient(Duration.ofSeconds(20));
    private final List<URI> coordinators;
    private final List<URI> banks;
    private final Set<String> committed = ConcurrentHashMap.newKeySet();

    public DirectTransfers(List<URI> coordinators, URI bankA, URI bankB) {
        this.coordinators = List.copyOf(coordinators);
        this.banks = List.of(bankA, bankB);
    }

    /** Returns the transactions whose commit was acknowledged. */
    public Set<String> committed() {
        return new TreeSet<>(committed);
    }

    /** Makes one attempt at a random transfer. It calls the banks in the transfer service's order, which avoids deadlocks. */
    TransferReply send(Random random) {
        Response begun = atCoordinators("", "{\"name\":\"direct transfer\",\"timeout\":\"PT15S\"}");
        if (begun.status() != 201) {
            return new TransferReply.Unsettled("no transaction was begun: " + begun);
        }
        String transaction = begun.text("transaction");
        int amount = random.nextInt(1, 200) * (random.nextBoolean() ? 1 : -1);
        for (URI bank : banks) {
            Response posted = client.post(
                    bank.resolve("/accounts/" + random.nextInt(1, Load.ACCOUNTS + 1) + "/entries"),
                    Map.of("Concordat-Transaction", begun.text("context")),
                    "{\"amount\":\"" + amount + ".00\"}");
            if (posted.status() != 204) {
                atCoordinators("/" + transaction + "/abort", "{}");
                return posted.text("type").endsWith(":insufficient-funds")
                        ? new TransferReply.Refused()
                        : new TransferReply.Aborted();
            }
            amount = -amount;
        }
        return commit(transaction);
    }

    private TransferReply commit(String transaction) {
        Response decision = atCoordinators("/" + transaction + "/commit", "{\"calls\":2}");
        if (decision.status() == 200) {
            committed.add(transaction);
            return new TransferReply.Acknowledged(transaction);
        }
        return decision.text("type").endsWith("/transaction-aborted")
                ? new TransferReply.Aborted()
                : new TransferReply.Unsettled("the commit of " + transaction + " got " + decision);
    }

    /** Repeats a request at one node after the other until the response is final. */
    private Response atCoordinators(String path, String body) {
        long deadline = System.nanoTime() + DECISION_TIMEOUT.toNanos();
        for (int attempt = 0; ; attempt++) {
            URI node = coordinators.get(attempt % coordinators.size());
            Response response = client.post(node.resolve("/v1/transactions" + path), Map.of(), body);
            if ((response.status() > 0 && response.status() < 500) || System.nanoTime() > deadline) {
                return response;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
