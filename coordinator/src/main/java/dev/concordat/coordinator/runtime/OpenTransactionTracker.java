package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OpenReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the branches whose inquiries this node answered with {@code pending}, and the transactions that instances report as
 * open. They hold locks, and the log has no trace of them until their initiator requests a decision. The API and the metrics call them
 * <em>undecided</em>.
 *
 * <p>The data is local to this node, bounded, and for operators only: no decision depends on it, and participants restore it after
 * a restart by inquiring again. Thread-safe.
 */
public final class OpenTransactionTracker {

    /** Participants inquire every second by default. */
    static final Duration RETENTION = Duration.ofSeconds(30);

    static final int CAPACITY = 10_000;

    private static final Comparator<Key> ORDER = Comparator.comparing(
                    (Key key) -> key.branch().value())
            .thenComparing(key -> String.valueOf(key.participant()));

    private final Supplier<CoordinatorState> state;
    private final InstantSource clock;
    private final Map<Key, Instant> lastInquiries = new HashMap<>();
    private final OpenReports reports = new OpenReports();

    private record Key(
            TransactionId transaction,
            BranchId branch,
            @Nullable ParticipantName participant) {}

    /**
     * The undecided transactions that participants inquire about or report.
     *
     * @param transactions how many there are
     * @param branches how many branches they have
     * @param items the oldest of them, oldest first
     */
    public record UndecidedList(int transactions, int branches, List<UndecidedTransaction> items) {}

    /**
     * A transaction without a decision.
     *
     * @param status {@code unknown} (not in the log), {@code active} (begun), or {@code lost} (its decision may have been lost)
     * @param initiator the service that began it, if an instance has reported that
     * @param name its name, as reported or as given at the begin. A starter's default is the name of the method
     * @param holders the instances that hold it open, each as {@code participant/instance}
     * @param label its business key, if it has one
     */
    public record UndecidedTransaction(
            String transaction,
            String status,
            Instant createdAt,
            List<UndecidedBranch> branches,
            @Nullable String initiator,
            @Nullable String name,
            List<String> holders,
            @Nullable String label) {}

    /** A branch that is open or prepared. The participant is absent if the inquiry did not name it. */
    public record UndecidedBranch(String branch, @Nullable String participant) {}

    /**
     * Creates an empty tracker.
     *
     * @param state supplies the state applied on this node
     */
    OpenTransactionTracker(Supplier<CoordinatorState> state, InstantSource clock) {
        this.state = state;
        this.clock = clock;
    }

    /** Records the answers to one request. New branches beyond the capacity are ignored. */
    synchronized void record(List<BranchInquiry> inquiries, List<Outcome> outcomes) {
        Instant now = clock.instant();
        if (lastInquiries.size() + inquiries.size() > CAPACITY) {
            evict(state.get(), now);
        }
        for (int i = 0; i < inquiries.size(); i++) {
            BranchInquiry inquiry = inquiries.get(i);
            Key key = new Key(inquiry.transaction(), inquiry.branch(), inquiry.participant());
            if (outcomes.get(i) != Outcome.PENDING || isStep(key) || isAboutFenceRow(inquiry, now)) {
                lastInquiries.remove(key);
            } else if (lastInquiries.size() < CAPACITY || lastInquiries.containsKey(key)) {
                lastInquiries.put(key, now);
            }
        }
    }

    /** Records the open transactions of one instance, in place of its previous report. */
    public synchronized void record(OpenReport report) {
        reports.record(report, clock.instant());
    }

    /** A purge inquires about finished branches, which stay pending if they are lost. An open branch of that age has expired. */
    private boolean isAboutFenceRow(BranchInquiry inquiry, Instant now) {
        CoordinatorState applied = state.get();
        return !inquiry.expired()
                && inquiry.transaction()
                        .createdAt()
                        .isBefore(now.minus(applied.policy().maxLifetime()))
                && applied.isLost(inquiry.transaction());
    }

    /** A step holds no locks, and is expected to wait for as long as its saga runs. */
    private boolean isStep(Key key) {
        GlobalTransaction transaction = state.get().table().find(key.transaction());
        Branch branch = transaction == null ? null : transaction.branches().find(key.branch());
        return branch != null && branch.isStep();
    }

    /** Lists at most {@code limit} transactions, and counts all. */
    public UndecidedList list(int limit) {
        CoordinatorState applied = state.get();
        List<Key> keys = current(applied);
        SortedMap<TransactionId, List<Key>> byTransaction = new TreeMap<>(Comparator.comparing(TransactionId::value));
        keys.forEach(key -> byTransaction
                .computeIfAbsent(key.transaction(), id -> new ArrayList<>())
                .add(key));
        Map<TransactionId, List<OpenReport.OpenTransaction>> open = reported();
        open.keySet().stream()
                .filter(id -> !(applied.table().find(id) instanceof Decided))
                .forEach(id -> byTransaction.putIfAbsent(id, List.of()));
        return new UndecidedList(
                byTransaction.size(),
                keys.size(),
                byTransaction.entrySet().stream()
                        .limit(limit)
                        .map(entry -> view(
                                applied,
                                entry.getKey(),
                                entry.getValue(),
                                open.getOrDefault(entry.getKey(), List.of())))
                        .toList());
    }

    /** Counts the transactions of which the log has no record. */
    public int countUnlogged() {
        CoordinatorState applied = state.get();
        return (int) Stream.concat(current(applied).stream().map(Key::transaction), reported().keySet().stream())
                .distinct()
                .filter(id -> applied.table().find(id) == null)
                .count();
    }

    /** Returns the oldest transaction that a participant inquires about. */
    public Optional<TransactionId> oldestInquired() {
        return current(state.get()).stream().map(Key::transaction).min(Comparator.naturalOrder());
    }

    /** Returns the participants that inquire about the transaction, or are reported to hold it open. */
    public List<ParticipantName> participantsOf(TransactionId id) {
        Stream<String> inquirers = current(state.get()).stream()
                .filter(key -> key.transaction().equals(id))
                .map(Key::participant)
                .filter(Objects::nonNull)
                .map(ParticipantName::value);
        return Stream.concat(
                        inquirers,
                        reported().getOrDefault(id, List.of()).stream()
                                .flatMap(open -> open.holders().stream())
                                .map(holder -> holder.replaceFirst("/.*", ""))
                                .filter(ParticipantName::isWellFormed))
                .map(ParticipantName::new)
                .toList();
    }

    private synchronized Map<TransactionId, List<OpenReport.OpenTransaction>> reported() {
        return reports.byTransaction(clock.instant());
    }

    private synchronized List<Key> current(CoordinatorState applied) {
        evict(applied, clock.instant());
        return List.copyOf(lastInquiries.keySet());
    }

    private void evict(CoordinatorState applied, Instant now) {
        Instant cutoff = now.minus(RETENTION);
        lastInquiries.values().removeIf(last -> last.isBefore(cutoff));
        lastInquiries
                .keySet()
                .removeIf(key -> applied.outcomeOf(key.transaction(), key.branch(), null) != Outcome.PENDING);
    }

    private static UndecidedTransaction view(
            CoordinatorState applied, TransactionId id, List<Key> keys, List<OpenReport.OpenTransaction> reported) {
        Optional<OpenReport.OpenTransaction> named =
                reported.stream().filter(open -> open.name() != null).findFirst();
        String absent = applied.isLost(id) ? "lost" : "unknown";
        GlobalTransaction logged = applied.table().find(id);
        Label labelAtBegin = logged == null ? null : logged.header().label();
        String nameAtBegin = logged == null ? null : logged.header().name();
        return new UndecidedTransaction(
                id.value(),
                logged == null ? absent : "active",
                id.createdAt(),
                keys.stream()
                        .sorted(ORDER)
                        .map(key -> new UndecidedBranch(
                                key.branch().value(),
                                key.participant() == null
                                        ? null
                                        : key.participant().value()))
                        .toList(),
                named.map(OpenReport.OpenTransaction::initiator).orElse(null),
                named.map(OpenReport.OpenTransaction::name).orElse(nameAtBegin),
                reported.stream()
                        .flatMap(open -> open.holders().stream())
                        .distinct()
                        .sorted()
                        .limit(OpenReport.MAX_HOLDERS)
                        .toList(),
                reported.stream()
                        .map(OpenReport.OpenTransaction::label)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(labelAtBegin == null ? null : labelAtBegin.text()));
    }
}
