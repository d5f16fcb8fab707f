package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.DatabaseSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Serves consistent reads, one cut at a time. A participant that has never registered is taken to be a stub. Thread-safe. */
final class Cuts {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private final Leases leases;
    private final Orders orders;
    private final Transactions transactions;
    private final Faults faults;
    private final Map<String, Cut> open = new ConcurrentHashMap<>();

    /** The maps are keyed by participant. */
    private record Cut(CutOrder order, Map<String, String> channels, Map<String, CutResult> results) {}

    Cuts(Leases leases, Orders orders, Transactions transactions, Faults faults) {
        this.leases = leases;
        this.orders = orders;
        this.transactions = transactions;
        this.faults = faults;
    }

    void addTo(Router router) {
        router.add("POST", CutRequest.PATH, request -> take(request.body(CutRequest.class)));
        router.add("POST", CutResult.PATH, request -> record(request.body(CutResult.class)));
        router.add("DELETE", CutRequest.PATH + "/*", request -> {
            release(request.variable(1));
            return new Response(204, null);
        });
    }

    private CutView take(CutRequest request) throws InterruptedException {
        if (request.restorePoint() != null) {
            throw Problem.invalid("The in-memory coordinator creates no restore points.");
        }
        if (faults.takeSnapshotFailure()) {
            throw unavailable("The test has made this snapshot fail.");
        }
        String id = UUID.randomUUID().toString();
        CutOrder order =
                new CutOrder(id, List.of(id), Objects.requireNonNullElse(request.timeout(), DEFAULT_TIMEOUT), null);
        Cut cut = new Cut(order, channels(request), new ConcurrentHashMap<>());
        open.put(id, cut);
        transactions.gate().lockInterruptibly();
        try {
            List<DatabaseSnapshot> snapshots = new ArrayList<>();
            cut.channels().keySet().forEach(this::drain);
            for (String participant : cut.channels().keySet()) {
                snapshots.addAll(export(cut, participant));
            }
            return new CutView(id, List.copyOf(cut.channels().keySet()), snapshots, order.timeout(), null);
        } catch (Problem failed) {
            release(id);
            throw failed;
        } finally {
            transactions.gate().unlock();
        }
    }

    private Map<String, String> channels(CutRequest request) {
        Map<String, String> channels = new TreeMap<>();
        for (String participant : leases.participants()) {
            boolean named = request.participants().contains(participant);
            if (named || request.participants().contains(CutRequest.ALL)) {
                Optional<String> channel = consentingChannel(participant, request.pin());
                if (named && channel.isEmpty()) {
                    throw unavailable(
                            "Participant '" + participant + "' has no running instance that consents to snapshots."
                                    + " Set concordat.participant.snapshots=true there.");
                }
                channel.ifPresent(found -> channels.put(participant, found));
            }
        }
        return channels;
    }

    private Optional<String> consentingChannel(String participant, CutRequest.@Nullable Pin pin) {
        List<String> channels = pin != null && pin.participant().equals(participant)
                ? List.of(pin.channel())
                : leases.live(participant).stream()
                        .sorted(Comparator.comparing(
                                lease -> lease.url() == null || lease.url().isEmpty()))
                        .map(lease -> String.valueOf(lease.channel()))
                        .toList();
        // The first poll follows the registration.
        Wait.until(CutRequest.MAX_WAIT, () -> channels.stream().allMatch(leases::hasPolled));
        return channels.stream().filter(leases::consents).findFirst();
    }

    private void drain(String participant) {
        Wait.until(CutRequest.MAX_WAIT, () -> faults.isHolding() || !transactions.isCommitting(participant));
        if (transactions.isCommitting(participant)) {
            throw unavailable("Participant '" + participant + "' has not finished an earlier commit.");
        }
    }

    private List<DatabaseSnapshot> export(Cut cut, String participant) throws InterruptedException {
        orders.send(CutOrder.SNAPSHOT, cut.order(), participant, cut.channels().get(participant));
        CutResult result = cut.results().get(participant);
        if (result == null || result.error() != null) {
            throw unavailable("Participant '" + participant + "' took no snapshot: "
                    + (result == null ? "no result in time" : result.error()));
        }
        return result.snapshots();
    }

    private CutResult.Receipt record(CutResult result) {
        Cut cut = open.get(result.id());
        if (cut != null) {
            cut.results().put(result.participant(), result);
        }
        return new CutResult.Receipt(cut != null);
    }

    private void release(String id) throws InterruptedException {
        Cut cut = open.remove(id);
        if (cut != null) {
            for (String participant : cut.results().keySet()) {
                orders.send(
                        CutOrder.RELEASE,
                        cut.order(),
                        participant,
                        cut.channels().get(participant));
            }
        }
    }

    private static Problem unavailable(String detail) {
        return new Problem(503, "cut-unavailable", detail);
    }
}
