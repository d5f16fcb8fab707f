package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.ResourceTag;
import dev.concordat.participant.internal.context.ExemptWrites;
import dev.concordat.participant.internal.tcc.TccStore.State;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/**
 * Finishes the TCC branches of one database. A handler runs in the local transaction that closes its record, and {@code done} is
 * returned only after that commit. The coordinators keep a commit until then, so an open record is never cancelled after a commit,
 * however long the service was down. Thread-safe.
 */
final class TccResource implements ParticipantResource {

    private static final Logger LOG = LoggerFactory.getLogger(TccResource.class);
    private static final Duration BATCH_PATIENCE = Duration.ofMillis(200);

    private final String name;
    private final TccDatabase database;
    private final TccHandlers handlers;
    private final TccScan scan;
    private final GroupConfirm group;
    private final TccBackOff backOff = new TccBackOff(System::nanoTime);

    /** The record's state after an attempt to close it, which is null if there is no record, or why the attempt failed. */
    private record Attempt(@Nullable State state, @Nullable String error) {}

    TccResource(String name, TccDatabase database, TccHandlers handlers, TccScan scan) {
        this.name = name;
        this.database = database;
        this.handlers = handlers;
        this.scan = scan;
        this.group = new GroupConfirm(
                keys -> ExemptWrites.call(() -> database.store().confirmAll(keys)), BATCH_PATIENCE);
    }

    TccDatabase database() {
        return database;
    }

    TccScan scan() {
        return scan;
    }

    GroupConfirm group() {
        return group;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public VoteOutcome vote(BranchKey branch) {
        State state = database.independently(TccDatabase.NEW, status -> {
            database.store().insertTombstone(branch);
            return database.store().state(branch, true).orElse(State.CANCELLED);
        });
        return switch (state) {
            case TRIED, CONFIRMED -> VoteOutcome.prepared();
            case CANCELLED -> VoteOutcome.refused("the TCC branch was cancelled or never tried");
            case TRYING -> throw new IllegalStateException("the result of the external try is not known");
        };
    }

    @Override
    public CommitOutcome commit(BranchKey branch) {
        Optional<String> method = group.confirm(branch);
        if (method.isPresent()) {
            scan.finished(branch, true);
            handlers.completed(branch, method.get(), true);
            return CommitOutcome.done();
        }
        Attempt attempt = attempt(branch, State.CONFIRMED);
        if (attempt.error() != null) {
            return CommitOutcome.retry(attempt.error());
        }
        return attempt.state() == State.CONFIRMED
                ? CommitOutcome.done()
                : CommitOutcome.hazard(
                        attempt.state() == null
                                ? "the participant has no record of this TCC branch"
                                : "the TCC branch is " + attempt.state().text() + " at the participant");
    }

    @Override
    public RollbackOutcome rollback(BranchKey branch) {
        Attempt attempt = attempt(branch, State.CANCELLED);
        if (attempt.error() != null) {
            return RollbackOutcome.retry(attempt.error());
        }
        // No state means that the key is taken by a branch of another cluster, which also rejects a late try.
        return attempt.state() == null || attempt.state() == State.CANCELLED
                ? RollbackOutcome.done()
                : RollbackOutcome.retry("the TCC branch is " + attempt.state().text()
                        + " and cannot be cancelled; an operator must check it");
    }

    private Attempt attempt(BranchKey branch, State end) {
        Optional<String> paused = backOff.pausedBy(branch);
        if (paused.isPresent()) {
            return new Attempt(null, paused.get());
        }
        boolean confirm = end == State.CONFIRMED;
        List<String> handled = new ArrayList<>(1);
        Optional<State> state;
        try {
            state = database.independently(TccDatabase.NEW, status -> close(branch, end, handled));
        } catch (Throwable e) {
            return new Attempt(
                    null,
                    handled.isEmpty()
                            ? "the record is unreachable, or locked by a running try or handler: " + e
                            : failed(branch, handlers.failed(handled.get(0), confirm, e), e));
        }
        backOff.succeeded(branch);
        if (state.orElse(null) == end) {
            scan.finished(branch, confirm);
        }
        handled.forEach(method -> handlers.completed(branch, method, confirm));
        return new Attempt(state.orElse(null), null);
    }

    /** Adds the method's name to {@code handled} before its handler runs. */
    private Optional<State> close(BranchKey branch, State end, List<String> handled) throws Throwable {
        TccStore store = database.store();
        if (end == State.CANCELLED) {
            // Waits for a try that is in flight, and otherwise takes the key from a late one.
            store.insertTombstone(branch);
        }
        Optional<TccStore.Call> call = store.close(branch, end);
        if (call.isPresent()) {
            handled.add(call.get().name());
            handlers.run(branch, call.get(), end == State.CONFIRMED);
            store.requireState(branch, end);
            return Optional.of(end);
        }
        Optional<State> state = store.state(branch, false);
        if (state.orElse(null) == end) {
            // A tombstone, or a record that an operator has closed, has no fence row yet.
            store.insertFenceRow(branch, end);
        }
        return state;
    }

    private String failed(BranchKey branch, String error, Throwable failure) {
        if (backOff.failed(branch, error)) {
            LOG.warn(
                    "A TCC handler failed and will be retried, transaction={}, branch={}, problem={}",
                    branch.transaction(),
                    branch.branch(),
                    error,
                    failure);
        }
        try {
            database.independently(TccDatabase.NEW, status -> {
                database.store().recordFailure(branch, error);
                return true;
            });
        } catch (DataAccessException | TransactionException e) {
            LOG.debug("Could not record the failure of a TCC handler, branch={}", branch, e);
        }
        return error;
    }

    /** Omits branches whose handler is not due, so that recovery does not query their outcome every second. */
    @Override
    public List<PreparedBranch> inDoubt() {
        List<PreparedBranch> waiting = new ArrayList<>();
        for (TccStore.Open open : scan.open()) {
            BranchKey branch = open.branch().branch();
            // Several transaction managers may share one table.
            if (!ResourceTag.nameIn(branch.branch()).equals(Optional.of(name))
                    || backOff.pausedBy(branch).isPresent()) {
                continue;
            }
            switch (String.valueOf(open.resolution())) {
                case "confirm" -> commit(branch);
                case "cancel" -> rollback(branch);
                default -> waiting.add(open.branch());
            }
        }
        return waiting;
    }
}
