package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.runtime.BranchInquiry;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.PurgeRule;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Purges a service's fence by the starter's {@link PurgeRule}, with a retention of one second. After each purged row it
 * delivers the request of that branch again, as the latest possible duplicate.
 */
final class Purger {

    private static final long BUDGET = 2_000;

    private final SimulationContext context;
    private final SimulatedService service;
    private final PurgeRule rule;
    private final Map<BranchKey, SimulatedService.Task> requests = new LinkedHashMap<>();

    Purger(SimulationContext context, SimulatedService service, Gid.Owner owner) {
        this.context = context;
        this.service = service;
        this.rule = new PurgeRule(owner, Duration.ofSeconds(1), Duration.ofSeconds(5));
    }

    /** Records a request, to deliver it again later. */
    void received(SimulatedService.Task task) {
        BranchKey key = new BranchKey(task.id(), task.branch());
        if (isActive() && !task.nested() && !task.audits() && !context.checks.wasPurged(key)) {
            requests.put(key, task);
        }
    }

    /** Runs on this instance until it crashes. */
    void schedule(SimulatedService.Instance instance) {
        if (isActive()) {
            instance.after(context.between(4_000, 9_000), () -> {
                purge(instance);
                schedule(instance);
            });
        }
    }

    private boolean isActive() {
        return context.eventQueue.now() < context.purgesUntil;
    }

    private void purge(SimulatedService.Instance instance) {
        List<PurgeRule.Row> rows = service.database.fenceRows();
        List<BranchInquiry> inquiries = rule.inquiries(rows).stream()
                .map(inquiry -> new BranchInquiry(
                        TransactionId.parse(inquiry.transaction()),
                        new BranchId(inquiry.branch()),
                        Boolean.TRUE.equals(inquiry.expired()),
                        service.name))
                .toList();
        if (inquiries.isEmpty() || !service.database.isUp()) {
            return;
        }
        CoordinatorState[] applied = {context.first};
        Consumer<RetryingRequest.Result<List<Outcome>>> callback =
                result -> delete(rule.purgeable(rows, response(inquiries, result.value(), applied[0])), rows);
        instance.send(
                (node, reply) -> node.outcomes(inquiries, response -> {
                    applied[0] = node.log().applied();
                    reply.accept(response);
                }),
                BUDGET,
                callback);
    }

    /** Returns the response that {@code OutcomeController} would send. */
    private List<BranchOutcome> response(
            List<BranchInquiry> inquiries, @Nullable List<Outcome> outcomes, CoordinatorState state) {
        List<BranchOutcome> response = new ArrayList<>();
        if (outcomes == null) {
            context.cover(CoverageGoal.PURGE_WITHOUT_RESPONSE);
            if (!context.is(Mutation.PURGES_WITHOUT_A_RESPONSE)) {
                return response;
            }
        }
        for (int i = 0; i < inquiries.size(); i++) {
            TransactionId id = inquiries.get(i).transaction();
            Outcome outcome = outcomes == null ? Outcome.ABORT : outcomes.get(i);
            boolean forgotten = outcomes == null || isForgotten(id, outcome, state);
            response.add(new BranchOutcome(
                    id.value(),
                    inquiries.get(i).branch().value(),
                    outcome.wireName(),
                    forgotten ? rule.owner().cluster() : null,
                    null));
        }
        return response;
    }

    private boolean isForgotten(TransactionId id, Outcome outcome, CoordinatorState state) {
        if (outcome == Outcome.COMMIT && context.is(Mutation.PURGES_A_COMPLETED_COMMIT)) {
            return service.database.fenceRows().stream()
                            .noneMatch(row -> row.key().transaction().equals(id) && row.kind() == FenceKind.TOMBSTONE)
                    && !state.table().unfinished().contains(id);
        }
        return outcome == Outcome.ABORT && (state.isForgotten(id) || context.is(Mutation.TREATS_ABORT_AS_FORGOTTEN));
    }

    private void delete(List<BranchKey> keys, List<PurgeRule.Row> read) {
        for (PurgeRule.Row row : read) {
            if (keys.contains(row.key()) && isActive() && service.database.purge(row.key(), rule.retention())) {
                context.cover(
                        row.kind() == FenceKind.WORK ? CoverageGoal.WORK_ROW_PURGED : CoverageGoal.TOMBSTONE_PURGED);
                SimulatedService.Task request = requests.remove(row.key());
                if (request != null) {
                    SimulatedService.Instance target = service.anyInstance();
                    target.after(context.between(1, 2_000), () -> target.work(request, done -> {}));
                }
            }
        }
    }
}
