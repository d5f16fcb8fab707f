package dev.concordat.test.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.resource.ScopeEnlister;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The rules that every {@link ParticipantResource} must keep, as JUnit tests. Extend it and implement the three abstract methods. It
 * needs no coordinator. It cannot check that {@code prepared} and {@code done} survive a power failure.
 *
 * @param <R> the type of the resource
 */
public abstract class ParticipantResourceContract<R extends ParticipantResource> {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int CONCURRENT_COMMITS = 4;
    private static final TransactionIds IDS = new TransactionIds(InstantSource.system());

    private final Enlister enlister = new ScopeEnlister(name -> true, transaction -> null, ContextlessWork.rejecting());
    private final TransactionId transaction = IDS.next();
    private final String item = UUID.randomUUID().toString();

    /** For subclasses. */
    protected ParticipantResourceContract() {}

    /**
     * Returns an instance of the resource. Every instance must use the same durable state, and should share no memory with the
     * others, as after a restart.
     */
    protected abstract R instance(Enlister enlister);

    /**
     * Does work that enlists and prepares exactly one branch. A global transaction is active. Throws if the work is rejected.
     *
     * @param item a unique text by which {@link #timesCommitted} finds the work
     */
    protected abstract void work(R resource, String item);

    /** Returns how often the work for this item has taken effect as committed. */
    protected abstract int timesCommitted(String item);

    @Test
    void hasAValidName() {
        assertThat(ResourceTag.isValidName(instance(enlister).name()))
                .as("the name has 3 to 8 lowercase letters and digits, and begins with a letter")
                .isTrue();
    }

    @Test
    void preparedWorkIsInDoubtAtAnotherInstance() {
        BranchKey branch = prepare(transaction, item);
        R other = instance(enlister);

        // A resource may skip a scan, so the assertions use the listing that had the branch.
        List<PreparedBranch> listed = retryUntil(
                other::inDoubt,
                all -> all.stream().anyMatch(found -> found.branch().equals(branch)));

        assertThat(listed)
                .filteredOn(found -> found.branch().equals(branch))
                .singleElement()
                .satisfies(found -> assertThat(found.timeout()).isPositive().isLessThanOrEqualTo(TIMEOUT))
                .satisfies(found -> assertThat(found.isExpired()).isFalse());
        assertThat(other.vote(branch).vote()).isEqualTo(Vote.PREPARED);
        assertThat(timesCommitted(item)).isZero();
        rollBack(other, branch);
    }

    /** A resource that drops the cluster would make recovery inquire at another one, which aborts a committed branch. */
    @Test
    void keepsTheClusterOfABranch() {
        BranchKey branch = prepare(transaction, item, new OwningCluster("second", false, true));
        R other = instance(enlister);

        retryUntil(() -> isInDoubt(other, branch), Boolean::booleanValue);

        assertThat(commit(other, branch)).isEqualTo(CommitResult.DONE);
    }

    @Test
    void commitsOnceAtAnyInstance() {
        BranchKey branch = prepare(transaction, item);
        R other = instance(enlister);

        assertThat(commit(other, branch)).isEqualTo(CommitResult.DONE);
        assertThat(commit(instance(enlister), branch)).isEqualTo(CommitResult.DONE);

        assertThat(timesCommitted(item)).isEqualTo(1);
        assertThat(isInDoubt(other, branch)).isFalse();
        assertThat(other.vote(branch).vote()).isEqualTo(Vote.PREPARED);
    }

    @Test
    void concurrentCommitsTakeEffectOnce() throws Exception {
        BranchKey branch = prepare(transaction, item);
        List<Callable<CommitResult>> commits = Stream.generate(() -> instance(enlister))
                .limit(CONCURRENT_COMMITS)
                .<Callable<CommitResult>>map(resource -> () -> commit(resource, branch))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_COMMITS);
        try {
            for (Future<CommitResult> result : threads.invokeAll(commits)) {
                assertThat(result.get()).isEqualTo(CommitResult.DONE);
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(timesCommitted(item)).isEqualTo(1);
    }

    @Test
    void rollsBackAtAnyInstance() {
        BranchKey branch = prepare(transaction, item);
        R other = instance(enlister);

        rollBack(other, branch);
        rollBack(instance(enlister), branch);

        assertThat(isInDoubt(other, branch)).isFalse();
        assertThat(other.vote(branch).vote()).isEqualTo(Vote.REFUSED);
        assertThat(commit(other, branch)).isEqualTo(CommitResult.HAZARD);
        assertThat(timesCommitted(item)).isZero();
    }

    @Test
    void commitOfAnUnknownBranchIsAHazard() {
        assertThat(commit(instance(enlister), futureBranch())).isEqualTo(CommitResult.HAZARD);
    }

    @Test
    void neverRollsBackACommittedBranch() {
        BranchKey branch = prepare(transaction, item);
        commit(instance(enlister), branch);

        assertThat(instance(enlister).rollback(branch).result()).isEqualTo(AbortResult.RETRY);
        assertThat(timesCommitted(item)).isEqualTo(1);
    }

    @Test
    void rejectsWorkThatArrivesAfterItsRollback() {
        BranchKey branch = futureBranch();
        rollBack(instance(enlister), branch);

        assertRejected(branch);
        assertThat(timesCommitted(item)).isZero();
    }

    @Test
    void rejectsWorkThatArrivesAfterItsVoteWasRefused() {
        BranchKey branch = futureBranch();
        assertThat(instance(enlister).vote(branch).vote()).isEqualTo(Vote.REFUSED);

        assertRejected(branch);
        assertThat(timesCommitted(item)).isZero();
    }

    @Test
    void rejectsADuplicateOfCommittedWork() {
        BranchKey branch = prepare(transaction, item);
        commit(instance(enlister), branch);

        assertRejected(branch);
        assertThat(timesCommitted(item)).isEqualTo(1);
    }

    private void assertRejected(BranchKey branch) {
        assertThatThrownBy(() -> prepare(branch.transaction(), item)).isInstanceOf(RuntimeException.class);
        assertThat(isInDoubt(instance(enlister), branch)).isFalse();
    }

    /** Returns the key that the work will get in this test's transaction, as another transaction shows. */
    private BranchKey futureBranch() {
        BranchKey sample = prepare(IDS.next(), UUID.randomUUID().toString());
        rollBack(instance(enlister), sample);
        return OwningCluster.STANDARD.key(transaction, sample.branch());
    }

    private BranchKey prepare(TransactionId id, String workItem) {
        return prepare(id, workItem, OwningCluster.STANDARD);
    }

    private BranchKey prepare(TransactionId id, String workItem, OwningCluster cluster) {
        R resource = instance(enlister);
        BranchRegistry branches = BranchRegistry.ofCall(new BranchId("1"), new ParticipantName("contract"));
        // The contract sends no vote request, so a resource that could hold its work must prepare it at once.
        TransactionRules rules = new TransactionRules(true, PrepareMode.ON_RETURN);
        try (BranchScope.Binding binding =
                new BranchScope(id, branches, TIMEOUT, System::nanoTime, rules, cluster).bind()) {
            work(resource, workItem);
        }
        assertThat(branches.local().prepared())
                .as("the branches that the work prepared")
                .hasSize(1);
        return cluster.key(id, branches.local().prepared().get(0));
    }

    private static CommitResult commit(ParticipantResource resource, BranchKey branch) {
        return retryUntil(() -> resource.commit(branch), outcome -> outcome.result() != CommitResult.RETRY)
                .result();
    }

    private static void rollBack(ParticipantResource resource, BranchKey branch) {
        retryUntil(() -> resource.rollback(branch), outcome -> outcome.result() == AbortResult.DONE);
    }

    private static boolean isInDoubt(ParticipantResource resource, BranchKey branch) {
        return resource.inDoubt().stream().anyMatch(found -> found.branch().equals(branch));
    }

    /** Repeats the call as a coordinator would. */
    private static <T> T retryUntil(Supplier<T> call, Predicate<T> isFinal) {
        long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
        T result = call.get();
        while (!isFinal.test(result) && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
            result = call.get();
        }
        assertThat(result).matches(isFinal, "the final result within " + RETRY_TIMEOUT);
        return result;
    }
}
