package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.transaction.resource.LanedResource;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Receives the orders for one resource name, and passes each to the database that has the branch's record. The name comes from the
 * try's qualifier, which may have changed since. A record, because methods with one qualifier register equal routers. Thread-safe.
 *
 * @param primary the resource that the name stands for today; null if there is none
 */
record TccRouter(String name, @Nullable TccResource primary, TccResources resources) implements LanedResource {

    private static final String NOT_FOUND =
            "no database of this instance has the TCC branch; start an instance that has its transaction manager";

    @Override
    public String lane(BranchKey branch) {
        return "resource " + name + " "
                + resources.all().stream()
                        .mapToInt(resource -> resource.running().lane())
                        .sum();
    }

    @Override
    public VoteOutcome vote(BranchKey branch) {
        return locate(branch)
                .orElseThrow(() -> new IllegalStateException(NOT_FOUND))
                .vote(branch);
    }

    @Override
    public CommitOutcome commit(BranchKey branch) {
        return locate(branch).map(resource -> resource.commit(branch)).orElseGet(() -> CommitOutcome.retry(NOT_FOUND));
    }

    @Override
    public RollbackOutcome rollback(BranchKey branch) {
        return locate(branch)
                .map(resource -> resource.rollback(branch))
                .orElseGet(() -> RollbackOutcome.retry(NOT_FOUND));
    }

    /** Prefers the method's present transaction manager if it reaches the record, because the handler is written for it. */
    private Optional<TccResource> locate(BranchKey branch) {
        List<TccResource> candidates = Stream.concat(
                        Stream.ofNullable(primary),
                        resources.all().stream()
                                .filter(other -> !other.database().isKnownUnsupported()))
                .distinct()
                .toList();
        if (primary != null && candidates.size() == 1) {
            return Optional.of(primary);
        }
        for (TccResource holder : candidates) {
            Optional<String> method = methodName(holder, branch);
            if (method.isPresent()) {
                return resources
                        .ofMethod(method.get())
                        .filter(current -> current.equals(holder)
                                || methodName(current, branch).isPresent())
                        .or(() -> Optional.of(holder));
            }
        }
        return Optional.ofNullable(primary);
    }

    private static Optional<String> methodName(TccResource resource, BranchKey branch) {
        TccDatabase database = resource.database();
        return database.isSupported()
                ? database.inStoreTransaction(status -> database.store().methodName(branch))
                : Optional.empty();
    }

    /** Omits branches whose handler is not due, so that recovery does not query their outcome every second. */
    @Override
    public List<PreparedBranch> inDoubt() {
        List<PreparedBranch> waiting = new ArrayList<>();
        for (TccStore.OpenRecord openRecord : primary == null
                ? List.<TccStore.OpenRecord>of()
                : primary.scan().listOpen()) {
            BranchKey branch = openRecord.branch().branch();
            if (resources.all().stream().anyMatch(resource -> resource.isPaused(branch))) {
                continue;
            }
            switch (String.valueOf(openRecord.resolution())) {
                case "confirm" ->
                    locate(branch).ifPresent(resource -> resource.applyResolution(branch, TccStore.State.CONFIRMED));
                case "cancel" ->
                    locate(branch).ifPresent(resource -> resource.applyResolution(branch, TccStore.State.CANCELLED));
                default -> waiting.add(openRecord.branch());
            }
        }
        return waiting;
    }
}
