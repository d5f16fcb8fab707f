package dev.concordat.verification.chaos.oracle;

import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/**
 * Generates load directly on the coordinator API, with branches of the stub participant. It covers branch lists, begun
 * transactions, voting rounds, concurrent commits and aborts of one transaction, and repeated requests to other nodes.
 * Thread-safe.
 */
public final class DirectLoad {

    private static final long TIMEOUT_NANOS = 90_000_000_000L;
    private static final long THINK_MILLIS = 60;

    private final CoordinatorClient coordinators;
    private final StubParticipant stub;
    private final Availability availability;
    private final ConcurrentHashMap<String, String> bodies = new ConcurrentHashMap<>();

    public DirectLoad(CoordinatorClient coordinators, StubParticipant stub, Availability availability) {
        this.coordinators = coordinators;
        this.stub = stub;
        this.availability = availability;
    }

    /** Runs the clients while {@code running} is true, and returns when no request is in flight. */
    public void run(int clients, long seed, BooleanSupplier running) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < clients; i++) {
                String client = "direct-" + i;
                Random random = new Random(seed + i);
                threads.execute(() -> {
                    while (running.getAsBoolean()) {
                        runTransaction(client, random, running);
                        Sleep.millis(THINK_MILLIS);
                    }
                });
            }
        }
    }

    /** Returns the body of the transaction's commit request. */
    String bodyOf(String transaction) {
        return bodies.getOrDefault(transaction, "{}");
    }

    private void runTransaction(String client, Random random, BooleanSupplier running) {
        int choice = random.nextInt(20);
        String node = coordinators.anyNode();
        if (choice < 3) {
            runBegunTransaction(client, node);
            return;
        }
        String transaction = newId(random);
        boolean needsVote = choice < 6;
        String body = branchListBody(transaction, needsVote);
        bodies.put(transaction, body);
        if (choice < 9 && choice > 6) {
            Thread concurrentAbort = Thread.ofVirtual()
                    .start(() -> coordinators.abort(client + "-rival", coordinators.anyNode(), transaction, body));
            commitWithRetry(client, node, transaction, body, running);
            Sleep.join(concurrentAbort);
        } else if (choice == 9) {
            coordinators.abort(client, node, transaction, body);
            commitWithRetry(client, node, transaction, body, running);
        } else {
            commitWithRetry(client, node, transaction, body, running);
        }
        if (random.nextInt(3) == 0) {
            coordinators.get(client, coordinators.anyNode(), transaction);
        }
        if (random.nextInt(4) == 0) {
            repeatEarlierRequest(client, random);
        }
    }

    private void runBegunTransaction(String client, String node) {
        String transaction = coordinators.begin(client, node);
        if (transaction == null) {
            return;
        }
        bodies.put(transaction, "{}");
        ReceivedOrders.Key key = new ReceivedOrders.Key(transaction, "1");
        stub.branches().recordVote(key);
        if (coordinators.enlist(client, node, transaction, branch("1", true)) == ObservedResult.ACTIVE) {
            commitWithRetry(client, coordinators.anyNode(), transaction, bodyOf(transaction), () -> true);
        } else {
            coordinators.abort(client, coordinators.otherNode(node), transaction, "{}");
        }
    }

    /** Sends the same commit to one node after another until there is a decision. */
    private void commitWithRetry(
            String client, String first, String transaction, String body, BooleanSupplier running) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        String node = first;
        for (long backoff = 50; System.nanoTime() < deadline; backoff = Math.min(1_000, backoff * 2)) {
            ObservedResult result = coordinators.commit(client, node, transaction, body);
            if (result.isDecision()) {
                availability.recordResponse();
                return;
            }
            if (result != ObservedResult.UNKNOWN && result != ObservedResult.REFUSED) {
                return;
            }
            if (!running.getAsBoolean() && backoff >= 1_000) {
                return;
            }
            Sleep.millis(backoff);
            node = coordinators.otherNode(node);
        }
    }

    private void repeatEarlierRequest(String client, Random random) {
        List<String> known = new ArrayList<>(bodies.keySet());
        if (known.isEmpty()) {
            return;
        }
        String transaction = known.get(random.nextInt(known.size()));
        if (random.nextBoolean()) {
            coordinators.get(client, coordinators.anyNode(), transaction);
        } else {
            coordinators.commit(client, coordinators.anyNode(), transaction, bodyOf(transaction));
        }
    }

    private String branchListBody(String transaction, boolean needsVote) {
        if (!needsVote) {
            stub.branches().recordVote(new ReceivedOrders.Key(transaction, "1"));
        }
        stub.branches().recordVote(new ReceivedOrders.Key(transaction, "2"));
        return "{\"branches\":[%s,%s]}".formatted(branch("1", !needsVote), branch("2", true));
    }

    private String branch(String name, boolean voted) {
        return "{\"branch\":\"%s\",\"participant\":\"stub\",\"callback\":\"%s\"%s}"
                .formatted(name, stub.url(), voted ? ",\"vote\":\"prepared\"" : "");
    }

    private static String newId(Random random) {
        byte[] bytes = new byte[TransactionId.RANDOM_BYTES];
        random.nextBytes(bytes);
        // The timestamp keeps two runs with the same seed from generating the same ids.
        return TransactionId.of(System.currentTimeMillis(), bytes).value();
    }
}
