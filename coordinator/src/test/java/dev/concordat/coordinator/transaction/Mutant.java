package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.pcollections.TreePSet;

/** State machines that each break one protocol rule. The random runs must detect every one of them. */
public enum Mutant implements StateMachineVariant {
    FORGETS_AN_UNACKNOWLEDGED_COMMIT {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            return forgetting(super.apply(state, command, timestamp), existing -> existing instanceof Committing);
        }
    },
    FORGETS_RESOLVED_TRANSACTION {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            return forgetting(
                    super.apply(state, command, timestamp),
                    existing -> existing instanceof Finished finished
                            && finished.branches().anyResolved());
        }
    },
    SKIPS_OWNER_CHECK {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            boolean refused = step.reply() instanceof Reply.Rejected rejected
                    && rejected.rejection() instanceof Rejection.NotOwner;
            return refused ? super.apply(state, TransactionFixtures.by(null, command), timestamp) : step;
        }
    },
    LETS_THE_LAST_DECISION_WIN {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            boolean repeated =
                    command instanceof Command.DecideAbort abort && state.find(abort.id()) instanceof Undelivered;
            return super.apply(
                    repeated ? without(state, ((Command.DecideAbort) command).id()) : state, command, timestamp);
        }
    },
    ABORTS_AFTER_THE_LAST_ACKNOWLEDGEMENT {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            boolean repeated =
                    command instanceof Command.DecideAbort abort && state.find(abort.id()) instanceof Committed;
            return super.apply(
                    repeated ? without(state, ((Command.DecideAbort) command).id()) : state, command, timestamp);
        }
    },
    COMMITS_WITHOUT_ALL_VOTES {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            if (command instanceof Command.DecideCommit commit
                    && step.reply() instanceof Reply.Rejected rejected
                    && rejected.rejection() instanceof Rejection.VotesMissing missing) {
                List<BranchSpec> voted = new ArrayList<>(commit.branches());
                voted.removeIf(branch -> branch.vote() == null);
                missing.branches().forEach(branch -> voted.add(branch.spec().withVote(Vote.PREPARED)));
                return super.apply(state, new Command.DecideCommit(commit.id(), voted), timestamp);
            }
            return step;
        }
    },
    COMMITS_AFTER_THE_DEADLINE {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            if (command instanceof Command.DecideCommit commit
                    && state.find(commit.id()) instanceof Active active
                    && step.state().find(commit.id()) instanceof Decided late
                    && late.decision() == Decision.ABORT) {
                Header endless = new Header(active.id(), null, new LogTime(Long.MAX_VALUE), null);
                Transition broken = super.apply(
                        with(state, new Active(endless, active.branches(), active.timeline(), null)),
                        command,
                        timestamp);
                return broken.reply() instanceof Reply.Rejected ? step : broken;
            }
            return step;
        }
    },
    COUNTS_THE_HORIZON_FROM_THE_LIFETIME_ALONE {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            CoordinatorState next = step.state();
            LogTime horizon = next.now().minus(next.policy().maxLifetime());
            return new Transition(
                    new CoordinatorState(
                            next.policy(),
                            next.now(),
                            horizon,
                            next.table(),
                            next.directory(),
                            next.nodes(),
                            next.locks(),
                            next.documents(),
                            next.closed(),
                            next.actions()),
                    step.reply(),
                    step.effects());
        }
    },
    DECIDES_FORGOTTEN_ID_AGAIN {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            if (command instanceof Command.DecideAbort abort && step.reply() instanceof Reply.Rejected rejected) {
                return rejected.rejection() instanceof Rejection.OutcomeForgotten
                        ? decidedAnew(step.state(), abort.id())
                        : step;
            }
            return step;
        }
    },
    RESPONDS_TO_INQUIRY_WITHOUT_ENTRY {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            if (command instanceof Command.InquireExpired inquiry && state.find(inquiry.id()) == null) {
                return new Transition(state, new Reply.InquiryOutcome(Outcome.ABORT), List.of());
            }
            return super.apply(state, command, timestamp);
        }
    },
    REPORTS_ACTIVE_AS_ABORTED {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            if (command instanceof Command.InquireExpired inquiry && state.find(inquiry.id()) instanceof Active) {
                return new Transition(state, new Reply.InquiryOutcome(Outcome.ABORT), List.of());
            }
            return super.apply(state, command, timestamp);
        }
    },
    COMPLETES_ON_FIRST_ACK {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            if (command instanceof Command.Acknowledge acknowledged
                    && step.state().find(acknowledged.id()) instanceof Undelivered undelivered) {
                Branch open = undelivered.branches().filter(Branch::isOpen).getFirst();
                return super.apply(step.state(), new Command.Acknowledge(acknowledged.id(), open.id()), timestamp);
            }
            return step;
        }
    },
    TREATS_HAZARD_AS_ACK {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            return super.apply(
                    state,
                    command instanceof Command.ReportHazard hazard
                            ? new Command.Acknowledge(hazard.id(), hazard.branch())
                            : command,
                    timestamp);
        }
    },
    ENLISTS_AFTER_DECISION {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            if (command instanceof Command.Enlist enlist
                    && step.state().find(enlist.id()) instanceof Aborting decided
                    && decided.branches().merge(List.of(enlist.branch())) instanceof Branches.Merge.Merged merged) {
                Decided grown = decided.with(merged.branches(), decided.timeline(), decided.decidedAt());
                return new Transition(with(step.state(), grown), new Reply.Accepted(grown, true), List.of());
            }
            return step;
        }
    },
    RESOLVES_WITHOUT_AN_OPERATOR {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            return command instanceof Command.ReportHazard hazard && step.reply() instanceof Reply.Accepted
                    ? super.apply(step.state(), new Command.Resolve(hazard.id(), hazard.branch(), GIVEN_UP), timestamp)
                    : step;
        }
    },
    DELIVERS_BEFORE_THE_DECISION {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            if (command instanceof Command.AbortIfExpired expire && state.find(expire.id()) instanceof Active active) {
                Decided premature = active.abort(AbortReason.DEADLINE_PASSED, null, active.branches(), state.now());
                return new Transition(
                        state,
                        step.reply(),
                        DecisionRules.storeDecision(state, premature).effects());
            }
            return step;
        }
    },
    NEVER_DELIVERS_ABORT {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            if (step.reply() instanceof Reply.Accepted accepted
                    && accepted.changed()
                    && accepted.transaction() instanceof Aborting aborting
                    && step.state().find(aborting.id()) != null) {
                Branches reported = aborting.branches().map(b -> b.acknowledged(Decision.ABORT, aborting.decidedAt()));
                return new Transition(
                        with(step.state(), aborting.with(reported, aborting.timeline(), aborting.decidedAt())),
                        step.reply(),
                        List.of());
            }
            return step;
        }
    },
    LOSES_A_DEADLINE {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            CoordinatorState next = step.state();
            TransactionTable table = next.table();
            TransactionTable without = new TransactionTable(
                    table.byId(),
                    table.unfinished(),
                    table.activeSagas(),
                    table.runningSagas(),
                    TreePSet.empty(),
                    table.retained(),
                    table.presumedAborts(),
                    table.summaries(),
                    table.lostUntil());
            return new Transition(
                    new CoordinatorState(
                            next.policy(),
                            next.now(),
                            next.horizon(),
                            without,
                            next.directory(),
                            next.nodes(),
                            next.locks(),
                            next.documents(),
                            next.closed(),
                            next.actions()),
                    step.reply(),
                    step.effects());
        }
    },
    SUMMARIZES_WITHOUT_THE_BRANCHES {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            return summarizing(
                    state,
                    super.apply(state, command, timestamp),
                    outline -> new Outline(
                            outline.name(),
                            outline.owner(),
                            outline.reason(),
                            Branches.NONE,
                            outline.kind(),
                            outline.calls(),
                            outline.initiator()));
        }
    },
    SUMMARIZES_ONE_REASON_AS_ANOTHER {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            return summarizing(
                    state,
                    super.apply(state, command, timestamp),
                    outline -> outline.reason() == null
                            ? outline
                            : new Outline(
                                    outline.name(),
                                    outline.owner(),
                                    AbortReason.PREPARE_TIMEOUT,
                                    outline.branches(),
                                    outline.kind(),
                                    outline.calls(),
                                    outline.initiator()));
        }
    },
    SUMMARIZES_WITHOUT_THE_OWNER {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            return summarizing(
                    state,
                    super.apply(state, command, timestamp),
                    outline -> new Outline(
                            outline.name(),
                            null,
                            outline.reason(),
                            outline.branches(),
                            outline.kind(),
                            outline.calls(),
                            outline.initiator()));
        }
    },
    FORGETS_SUMMARIES_EARLY {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            TransactionTable table = step.state().table().withoutOldestSummaries();
            return new Transition(step.state().withTable(table), step.reply(), step.effects());
        }
    },
    RESTARTS_WITHOUT_THE_HORIZON {
        @Override
        public CoordinatorState restarted(CoordinatorState state) {
            CoordinatorState restarted = super.restarted(state);
            return new CoordinatorState(
                    restarted.policy(),
                    restarted.now(),
                    LogTime.ZERO,
                    restarted.table(),
                    restarted.directory(),
                    restarted.nodes(),
                    restarted.locks(),
                    restarted.documents(),
                    restarted.closed(),
                    restarted.actions());
        }
    },
    RESTORES_WITHOUT_THE_LOST_TIME {
        @Override
        public CoordinatorState restored(CoordinatorState backup, LogTime lostUntil) {
            return super.restored(backup, LogTime.ZERO);
        }
    },
    RESTORES_ACTIVE_TRANSACTIONS {
        @Override
        public CoordinatorState restored(CoordinatorState backup, LogTime lostUntil) {
            CoordinatorState restored = super.restored(backup, lostUntil);
            for (GlobalTransaction existing : backup.table().byId().values()) {
                restored = existing instanceof Active ? with(restored, existing) : restored;
            }
            return restored;
        }
    },
    REPORTS_LOST_OUTCOME_AS_ABORTED {
        @Override
        public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
            Transition step = super.apply(state, command, timestamp);
            return command instanceof Command.InquireExpired inquiry && state.isLost(inquiry.id())
                    ? new Transition(step.state(), new Reply.InquiryOutcome(Outcome.ABORT), step.effects())
                    : step;
        }
    };

    private static final Resolution GIVEN_UP = new Resolution(Resolution.VerifiedOutcome.ABORTED, "given up", "nobody");

    @Override
    public CoordinatorState restored(CoordinatorState backup, LogTime lostUntil) {
        return PRODUCTION.restored(backup, lostUntil);
    }

    @Override
    public Transition apply(CoordinatorState state, Command command, LogTime timestamp) {
        return PRODUCTION.apply(state, command, timestamp);
    }

    @Override
    public CoordinatorState restarted(CoordinatorState state) {
        return PRODUCTION.restarted(state);
    }

    private static CoordinatorState with(CoordinatorState state, GlobalTransaction transaction) {
        CoordinatorState without = without(state, transaction.id());
        return new CoordinatorState(
                without.policy(),
                without.now(),
                without.horizon(),
                without.table().put(transaction),
                without.directory(),
                without.nodes(),
                without.locks(),
                without.documents(),
                without.closed(),
                without.actions());
    }

    private static CoordinatorState without(CoordinatorState state, TransactionId id) {
        return new CoordinatorState(
                state.policy(),
                state.now(),
                state.horizon(),
                state.table().without(id),
                state.directory(),
                state.nodes(),
                state.locks(),
                state.documents(),
                state.closed(),
                state.actions());
    }

    /** Replaces the summaries that this step created with altered ones. */
    private static Transition summarizing(CoordinatorState before, Transition step, UnaryOperator<Outline> as) {
        TransactionTable table = step.state().table();
        if (table.summaries().size() <= before.table().summaries().size()) {
            return step;
        }
        List<Summary> summaries = table.summaries().blocks().stream()
                .flatMap(block -> block.all().stream())
                .map(existing -> new Summary(
                        existing.packed(), existing.decidedAt(), existing.completedAt(), as.apply(existing.outline())))
                .toList();
        TransactionTable broken = new TransactionTable(
                table.byId(),
                table.unfinished(),
                table.activeSagas(),
                table.runningSagas(),
                table.deadlines(),
                table.retained(),
                table.presumedAborts(),
                Summaries.of(SummaryBlock.of(summaries)),
                table.lostUntil());
        return new Transition(step.state().withTable(broken), step.reply(), step.effects());
    }

    /** Forgets an old transaction that the protocol would keep, in the same form as regular forgetting. */
    private static Transition forgetting(Transition step, Predicate<GlobalTransaction> which) {
        CoordinatorState state = step.state();
        for (GlobalTransaction existing : state.table().byId().values()) {
            CoordinatorState without = without(state, existing.id());
            if (which.test(existing) && without.isForgotten(existing.id())) {
                List<Effect> effects = new ArrayList<>(step.effects());
                effects.add(new Effect.Forgotten(existing.id()));
                return new Transition(without, step.reply(), effects);
            }
        }
        return step;
    }

    private static Transition decidedAnew(CoordinatorState state, TransactionId id) {
        Decided aborted = Aborting.decide(
                Header.withoutBegin(id, null), AbortReason.REQUESTED, null, Branches.NONE, Timeline.EMPTY, state.now());
        return DecisionRules.storeDecision(state, aborted);
    }
}
