package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.dispatch.Verb;
import dev.concordat.coordinator.runtime.BranchInquiry;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.BranchAction;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.InDoubtAges;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OrderType;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan;
import dev.concordat.participant.internal.transaction.branch.PreparePlan;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated participant: one database and its instances. It uses the starter's branch registry, step plans and branch
 * machine, including the end of a local transaction ({@link PreparePlan}) and inquiries about in-doubt branches ({@link
 * RecoveryPlan}).
 */
final class SimulatedService {

    /** The longest time between a database read and the next step. */
    static final long LONGEST_STEP = 3;

    /**
     * The service that receives requests meant for another service, under the same branch, and is in no branch list.
     */
    static final int STRAY = Network.SERVICES;

    private static final long PHASE_TWO_TIMEOUT = 1_000;
    private static final int STRAY_CHILD = 99;
    private static final long LEASE_BUDGET = 4_000;
    private static final long INQUIRY_BUDGET = 5_000;
    private static final Duration GRACE = Duration.ofMillis(800);
    private static final Duration LEASE = Duration.ofSeconds(30);

    final int number;
    final ParticipantName name;
    final PostgresModel database;
    final List<Instance> instances = new ArrayList<>();
    private final SimulationContext context;
    private final Gid.Owner owner;
    private final RecoveryPlan.Limits limits;
    private final Purger purger;

    SimulatedService(SimulationContext context, int number, int instances) {
        this.context = context;
        this.number = number;
        this.name = nameOf(number);
        this.owner = new Gid.Owner("concordat", name);
        // One service inquires about a single branch per call, so that a round has several calls.
        this.limits = new RecoveryPlan.Limits(GRACE, number == 0 ? 1 : Limits.MAX_INQUIRIES);
        this.database = new PostgresModel(context, number);
        this.purger = new Purger(context, this, owner);
        for (int i = 0; i < instances; i++) {
            this.instances.add(new Instance(i));
        }
    }

    static ParticipantName nameOf(int service) {
        return new ParticipantName("bank-" + service);
    }

    /** Returns the URL of the service's first instance. */
    static String urlOf(ParticipantName name) {
        return url(name.value().charAt(name.value().length() - 1) - '0', 0);
    }

    /** Returns the URL of the named instance. */
    static String urlOf(ParticipantName name, String instance) {
        return url(name.value().charAt(name.value().length() - 1) - '0', instance.charAt(1) - '0');
    }

    private static String url(int service, int instance) {
        return "http://s" + service + "i" + instance;
    }

    static Instance at(SimulationContext context, String url) {
        int service = url.charAt("http://s".length()) - '0';
        int instance = url.charAt("http://s0i".length()) - '0';
        return context.services[service].instances.get(instance);
    }

    /**
     * Returns the key that the checks use for a branch of this service, because two services may have branches of the
     * same name.
     */
    static BranchKey seenAs(int service, BranchKey key) {
        return service == STRAY ? new BranchKey(key.transaction(), key.branch().child(STRAY_CHILD)) : key;
    }

    Instance anyInstance() {
        return instances.get(context.random.nextInt(instances.size()));
    }

    /** The work of a business call. */
    record Task(
            TransactionId id,
            BranchId branch,
            int account,
            long delta,
            boolean audits,
            boolean nested,
            boolean held,
            long timeout) {}

    /**
     * The response to a business call.
     *
     * @param item set for a call whose branch is held
     */
    record TaskResult(BranchesHeader header, long sum, HeldBranches.@Nullable Item item) {
        TaskResult(BranchesHeader header, long sum) {
            this(header, sum, null);
        }
    }

    /** One process of the service. */
    final class Instance {

        private final int index;
        private boolean up = true;
        private long incarnation;
        private InDoubtAges since = new InDoubtAges();
        private final Map<BranchKey, String> remembered = new LinkedHashMap<>();
        private final SimulatedClient client;
        final HeldBranches held;
        private boolean gone;

        Instance(int index) {
            this.index = index;
            this.client = new SimulatedClient(context, place());
            this.held = new HeldBranches(context, SimulatedService.this, this);
        }

        /** Returns the instance id. With held branches it is unique per incarnation, because a restart loses them. */
        String id() {
            return "i" + index + (context.holds ? "-" + incarnation : "");
        }

        String url() {
            return SimulatedService.url(number, index);
        }

        /** Returns whether the process is up and still holds the branch, regardless of the network. */
        boolean holds(BranchKey key) {
            return up && held.open().contains(key);
        }

        /** Crashes the instance permanently. */
        void vanish() {
            context.cover(CoverageGoal.INSTANCE_VANISHED);
            gone = true;
            crash(1);
        }

        boolean isUp() {
            return up;
        }

        int place() {
            // The stray service shares the network location of another.
            return Network.service(Math.min(number, Network.SERVICES - 1));
        }

        void after(long millis, Runnable action) {
            long ownIncarnation = incarnation;
            context.eventQueue.after(millis, () -> {
                if (up && incarnation == ownIncarnation) {
                    action.run();
                }
            });
        }

        void start() {
            register();
            after(context.between(200, 1_500), this::recover);
            purger.schedule(this);
        }

        void crash(long downtime) {
            if (!up) {
                return;
            }
            up = false;
            incarnation++;
            remembered.clear();
            since = new InDoubtAges();
            held.die();
            if (context.polling != null) {
                context.polling.died(this);
            }
            context.cover(CoverageGoal.SERVICE_CRASHED);
            context.eventQueue.after(downtime, this::restart);
        }

        void restart() {
            if (!up && !gone) {
                up = true;
                start();
            }
        }

        boolean crashesAt(CrashPoint point) {
            if (up && context.faults.crashes()) {
                context.coverage.crashed(point);
                context.log(null, () -> name + "/" + index + " dies at " + point);
                crash(context.between(100, 3_000));
                return true;
            }
            return false;
        }

        private void register() {
            if (!context.checks.isDraining()) {
                Command lease = new Command.Register(name, id(), url(), LEASE);
                send(
                        (node, reply) -> node.apply(lease, reply),
                        LEASE_BUDGET,
                        (RetryingRequest.Result<Reply> result) -> {
                            if (!result.hasResponse()) {
                                after(500, this::register);
                            }
                        });
                after(14_000, this::register);
            }
        }

        <T> void send(RetryingRequest.Request<T> request, long budget, Consumer<RetryingRequest.Result<T>> callback) {
            long ownIncarnation = incarnation;
            new RetryingRequest<>(context, client, () -> up && incarnation == ownIncarnation, request, budget, callback)
                    .start();
        }

        // Phase one.

        void work(Task task, Consumer<TaskResult> reply) {
            BranchKey key = new BranchKey(task.id(), task.branch());
            if (number != STRAY) {
                context.checks.onPostingRequested(
                        key, new Ledger.Posting(number, task.account(), task.audits() ? 0 : task.delta()));
            }
            BranchRegistry registry = BranchRegistry.ofCall(task.branch(), name);
            if (crashesAt(CrashPoint.SERVICE_BEFORE_WORK)) {
                return;
            }
            if (task.held()) {
                held.call(task, reply);
                return;
            }
            purger.received(task);
            BranchId local = registry.local().open();
            if (!database.isUp()) {
                refuse(registry, local, reply);
            } else if (database.fence(key) != null
                    && !context.is(Mutation.REPEATS_WORK_ON_RETRY)
                    && !context.is(Mutation.PREPARES_IN_SPITE_OF_A_TOMBSTONE)) {
                context.cover(CoverageGoal.LATE_WORK_REFUSED);
                refuse(registry, local, reply);
            } else {
                long deadline = context.eventQueue.now() + task.timeout();
                after(
                        context.between(1, 4),
                        () -> update(task, registry, local, database.begin(key), deadline, 4, reply));
            }
        }

        private void refuse(BranchRegistry registry, BranchId local, Consumer<TaskResult> reply) {
            registry.local().recordVote(local, Vote.REFUSED);
            reply.accept(new TaskResult(registry.sealAndReport(), 0));
        }

        private void update(
                Task task,
                BranchRegistry registry,
                BranchId local,
                PostgresModel.LocalTransaction work,
                long deadline,
                int attempts,
                Consumer<TaskResult> reply) {
            PostgresModel.SqlResult result = PostgresModel.SqlResult.DONE;
            if (task.audits()) {
                for (int i = 0; i < context.accounts && result == PostgresModel.SqlResult.DONE; i++) {
                    result = database.update(work, i, 0);
                }
            } else if (task.delta() != 0) {
                result = database.update(work, task.account(), task.delta());
            }
            if (result == PostgresModel.SqlResult.LOCK_NOT_AVAILABLE && attempts > 0) {
                after(60, () -> update(task, registry, local, work, deadline, attempts - 1, reply));
            } else if (result != PostgresModel.SqlResult.DONE) {
                context.cover(CoverageGoal.LOCK_NOT_ACQUIRED);
                database.rollBack(work);
                refuse(registry, local, reply);
            } else if (task.nested()) {
                callDownstream(task, registry, () -> end(task, registry, local, work, deadline, reply));
            } else {
                after(context.between(1, 20), () -> end(task, registry, local, work, deadline, reply));
            }
        }

        /** Calls another service from within this branch. */
        private void callDownstream(Task task, BranchRegistry registry, Runnable callback) {
            BranchId child = registry.calls().open();
            SimulatedService other = context.services[1 - number];
            Instance target = other.anyInstance();
            Task inner = new Task(task.id(), child, task.account(), -task.delta(), false, false, false, task.timeout());
            long ownIncarnation = incarnation;
            context.network.call(
                    place(),
                    target.place(),
                    target::isUp,
                    1_200,
                    (Consumer<TaskResult> response) -> target.work(inner, response),
                    new Network.CallListener<>() {
                        @Override
                        public void onResponse(TaskResult response) {
                            if (up && incarnation == ownIncarnation) {
                                context.cover(CoverageGoal.NESTED_BRANCH_VOTED);
                                registry.calls().recordResponse(child, response.header());
                                callback.run();
                            }
                        }

                        @Override
                        public void onRefused() {
                            lost();
                        }

                        @Override
                        public void onTimeout() {
                            lost();
                        }

                        private void lost() {
                            if (up && incarnation == ownIncarnation) {
                                registry.calls().recordLost(child, other.name, "no answer");
                                callback.run();
                            }
                        }
                    });
        }

        private void end(
                Task task,
                BranchRegistry registry,
                BranchId local,
                PostgresModel.LocalTransaction work,
                long deadline,
                Consumer<TaskResult> reply) {
            long sum = database.read(work);
            PreparePlan plan = new PreparePlan(owner, work.key);
            vote(plan, plan.start(), work, deadline, voted -> {
                if (voted == Vote.PREPARED && task.audits() && number != STRAY) {
                    context.checks.onAuditRead(work.key, number);
                }
                registry.local().recordVote(local, voted);
                reply.accept(new TaskResult(registry.sealAndReport(), sum));
                crashesAt(CrashPoint.SERVICE_AFTER_VOTE);
            });
        }

        /** Computes the vote of a branch that was held until now. */
        void vote(PostgresModel.LocalTransaction work, long deadline, Consumer<Vote> done) {
            PreparePlan plan = new PreparePlan(owner, work.key);
            vote(plan, plan.start(), work, deadline, done);
        }

        /** Simulates the JDBC steps of the starter's {@code LocalBranch}. */
        private void vote(
                PreparePlan plan,
                PreparePlan.Step step,
                PostgresModel.LocalTransaction work,
                long deadline,
                Consumer<Vote> done) {
            switch (step) {
                case PreparePlan.Step.Voted voted -> {
                    voted(work.key, voted);
                    done.accept(voted.vote());
                }
                case PreparePlan.Step.FindPrepared find ->
                    after(context.between(0, 4), () -> {
                        String there = database.find(work.key);
                        boolean exists =
                                there != null && there.startsWith(find.gid().format());
                        vote(
                                plan,
                                database.isUp() ? plan.onPreparedLookup(exists) : plan.onFailure(true),
                                work,
                                deadline,
                                done);
                    });
                case PreparePlan.Step.CheckForWrites ignored -> {
                    Duration left = Duration.ofMillis(Math.max(0, deadline - context.eventQueue.now()));
                    boolean sees = work.isConnected();
                    vote(
                            plan,
                            sees ? plan.onWriteCheck(work.hasWritten(), left) : plan.onFailure(true),
                            work,
                            deadline,
                            done);
                }
                case PreparePlan.Step.CommitReadOnly ignored -> {
                    database.commit(work);
                    vote(plan, plan.onCommitted(), work, deadline, done);
                }
                case PreparePlan.Step.PrepareTransaction prepareTransaction -> {
                    if (crashesAt(CrashPoint.SERVICE_BEFORE_PREPARE)) {
                        return;
                    }
                    PreparePlan.Step next = prepare(plan, work, prepareTransaction.gid());
                    if (!crashesAt(CrashPoint.SERVICE_AFTER_PREPARE)) {
                        vote(plan, next, work, deadline, done);
                    }
                }
                case PreparePlan.Step.RollBack ignored -> {
                    database.rollBack(work);
                    vote(plan, plan.onRolledBack(), work, deadline, done);
                }
            }
        }

        private PreparePlan.Step prepare(PreparePlan plan, PostgresModel.LocalTransaction work, Gid gid) {
            if (context.is(Mutation.VOTES_BEFORE_PREPARING)) {
                after(context.between(1, 300), () -> database.prepare(work, gid.format()));
                return plan.onPrepared();
            }
            return switch (database.prepare(work, gid.format())) {
                case DONE -> plan.onPrepared();
                case UNKNOWN ->
                    context.is(Mutation.TREATS_LOST_PREPARE_AS_DONE) ? plan.onPrepared() : plan.onFailure(true);
                case FAILED_TRANSACTION, UNIQUE_VIOLATION, LOCK_NOT_AVAILABLE, NO_SLOT, UNDEFINED_OBJECT, BUSY ->
                    plan.onFailure(false);
            };
        }

        private void voted(BranchKey key, PreparePlan.Step.Voted voted) {
            if (voted.vote() == Vote.READ_ONLY) {
                context.checks.readOnly(seenAs(number, key));
            } else if (voted.gid() != null) {
                context.checks.onYesVote(database, key);
                remembered.put(key, voted.gid().format());
            }
        }

        // Phase two.

        /**
         * Executes an order.
         *
         * @param targetInstance the instance that the order is addressed to; null if any instance can execute it
         */
        void execute(
                Verb verb,
                @Nullable String targetInstance,
                List<dev.concordat.coordinator.dispatch.BranchKey> requested,
                Consumer<List<BranchResult>> reply) {
            Order order = switch (verb) {
                case PREPARE -> Order.PREPARE;
                case COMMIT -> Order.COMMIT;
                case ABORT -> Order.ABORT;
            };
            List<BranchKey> keys = requested.stream()
                    .map(branch -> new BranchKey(branch.transaction(), branch.branch()))
                    .toList();
            boolean isAnother = targetInstance != null && !targetInstance.equals(id());
            if (isAnother) {
                context.cover(CoverageGoal.HELD_PREPARE_SENT_TO_SUCCESSOR);
                if (!context.is(Mutation.PREPARES_FOR_ANOTHER_INCARNATION)) {
                    // This instance may have reopened a branch of this name for a duplicate request.
                    held.refuse(keys);
                }
            }
            execute(order, keys, results -> {
                if (!crashesAt(CrashPoint.SERVICE_BEFORE_RESPONSE)) {
                    reply.accept(results);
                    crashesAt(CrashPoint.SERVICE_AFTER_RESPONSE);
                }
            });
        }

        /** Settles all branches concurrently. At the timeout, the caller receives the results that are ready. */
        private void execute(Order order, List<BranchKey> branches, Consumer<List<BranchResult>> callback) {
            List<BranchResult> results = new ArrayList<>();
            int[] open = {branches.size()};
            for (BranchKey key : branches) {
                settle(order, key, result -> {
                    if (result != null) {
                        results.add(result);
                    }
                    if (--open[0] == 0) {
                        callback.accept(List.copyOf(results));
                    }
                });
            }
            after(PHASE_TWO_TIMEOUT, () -> {
                if (open[0] > 0) {
                    open[0] = -1;
                    callback.accept(List.copyOf(results));
                }
            });
        }

        private void settle(Order order, BranchKey key, Consumer<@Nullable BranchResult> done) {
            if (context.is(Mutation.ACKS_BEFORE_EXECUTING) && order == Order.COMMIT && database.find(key) != null) {
                after(context.between(20, 900), () -> database.commitPrepared(key));
                done.accept(checked(order, key, new BranchAction.Result<>(CommitResult.DONE, null)));
                return;
            }
            held.order(order, key, vote -> {
                if (vote != null) {
                    done.accept(checked(order, key, vote.wireName(), null));
                    return;
                }
                PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.of(order), remembered.remove(key));
                runStep(order, key, plan, plan.start(), null, done);
            });
        }

        private void runStep(
                Order order,
                BranchKey key,
                PhaseTwoPlan<?> plan,
                PhaseTwoPlan.Step<?> step,
                @Nullable FenceKind seenEarly,
                Consumer<@Nullable BranchResult> done) {
            after(context.between(0, LONGEST_STEP + 1), () -> {
                if (step instanceof PhaseTwoPlan.Step.Done<?> completedStep) {
                    done.accept(checked(order, key, completedStep.result()));
                } else if (step instanceof PhaseTwoPlan.Step.Busy || !database.isUp()) {
                    done.accept(later(order, key));
                } else if (step instanceof PhaseTwoPlan.Step.FindPrepared) {
                    FenceKind early = context.is(Mutation.READS_FENCE_FIRST) ? database.fence(key) : null;
                    Runnable check =
                            () -> runStep(order, key, plan, plan.onPreparedLookup(database.find(key)), early, done);
                    if (context.is(Mutation.READS_FENCE_FIRST)) {
                        after(context.between(0, 4), check);
                    } else {
                        check.run();
                    }
                } else if (step instanceof PhaseTwoPlan.Step.FindFence) {
                    FenceKind found = context.is(Mutation.READS_FENCE_FIRST) ? seenEarly : database.fence(key);
                    runStep(order, key, plan, plan.onFenceLookup(found), null, done);
                } else if (step instanceof PhaseTwoPlan.Step.Perform<?> act) {
                    PhaseTwoPlan.Effect effect = perform(act.action(), key);
                    if (!up) {
                        return;
                    }
                    if (effect == null) {
                        done.accept(later(order, key));
                    } else {
                        runStep(order, key, plan, plan.onPerformed(effect), null, done);
                    }
                }
            });
        }

        /** Performs the action and returns its result; null if the outcome is unknown. */
        private PhaseTwoPlan.@Nullable Effect perform(BranchAction<?> move, BranchKey key) {
            boolean commits = move instanceof BranchAction.CommitPrepared;
            boolean rollsBack = move instanceof BranchAction.RollBackPrepared;
            CrashPoint before = commits
                    ? CrashPoint.SERVICE_BEFORE_COMMIT
                    : rollsBack ? CrashPoint.SERVICE_BEFORE_ROLLBACK : CrashPoint.SERVICE_BEFORE_TOMBSTONE;
            if (crashesAt(before)) {
                return null;
            }
            PostgresModel.SqlResult result = commits
                    ? database.commitPrepared(key)
                    : rollsBack ? database.rollBackPrepared(key) : leaveTombstone(key);
            context.trace.mark(result.name().hashCode());
            crashesAt(
                    commits
                            ? CrashPoint.SERVICE_AFTER_COMMIT
                            : rollsBack ? CrashPoint.SERVICE_AFTER_ROLLBACK : CrashPoint.SERVICE_AFTER_TOMBSTONE);
            return switch (result) {
                case DONE -> PhaseTwoPlan.Effect.DONE;
                case UNDEFINED_OBJECT, LOCK_NOT_AVAILABLE, UNIQUE_VIOLATION -> {
                    context.cover(CoverageGoal.ACTION_OVERTAKEN);
                    yield PhaseTwoPlan.Effect.LOST_RACE;
                }
                case BUSY -> PhaseTwoPlan.Effect.BUSY;
                case UNKNOWN, FAILED_TRANSACTION, NO_SLOT -> null;
            };
        }

        private PostgresModel.SqlResult leaveTombstone(BranchKey key) {
            return context.is(Mutation.LEAVES_NO_TOMBSTONE)
                    ? PostgresModel.SqlResult.DONE
                    : database.leaveTombstone(key);
        }

        private @Nullable BranchResult checked(Order order, BranchKey key, BranchAction.Result<?> response) {
            String word = response.result().wireName();
            if (response.result() == CommitResult.HAZARD && context.is(Mutation.TREATS_NOT_FOUND_AS_DONE)) {
                word = CommitResult.DONE.wireName();
            }
            return checked(order, key, word, response.detail());
        }

        private BranchResult checked(Order order, BranchKey key, String word, @Nullable String detail) {
            context.checks.onParticipantResponse(this, order, key, word);
            return new BranchResult(key.transaction().value(), key.branch().value(), word, detail);
        }

        PostgresModel database() {
            return database;
        }

        private @Nullable BranchResult later(Order order, BranchKey key) {
            if (context.is(Mutation.LEAVES_NO_TOMBSTONE) && order == Order.ABORT && database.find(key) == null) {
                return checked(order, key, new BranchAction.Result<>(AbortResult.DONE, null));
            }
            String word = switch (order) {
                case PREPARE -> null;
                case COMMIT -> CommitResult.RETRY.wireName();
                case ABORT -> AbortResult.RETRY.wireName();
            };
            return word == null
                    ? null
                    : new BranchResult(key.transaction().value(), key.branch().value(), word, null);
        }

        /** Inquires about branches that have been in doubt for a while. */
        private void recover() {
            if (!database.isUp() || context.is(Mutation.NEVER_INQUIRES)) {
                recoverLater();
                return;
            }
            List<RecoveryPlan.WaitingBranch> found =
                    database.inDoubt().stream().map(this::waiting).toList();
            RecoveryPlan plan =
                    new RecoveryPlan(name, OwningCluster.STANDARD, found, since, context.eventQueue.nanos(), limits);
            runStep(plan, plan.start());
        }

        private RecoveryPlan.WaitingBranch waiting(PostgresModel.Prepared branch) {
            Gid gid = Gid.parse(owner, branch.gid()).orElseThrow();
            return new RecoveryPlan.WaitingBranch(gid.key(), Duration.ofMillis(database.age(branch)), gid.timeout());
        }

        /** Simulates the blocking steps of the starter's {@code InDoubtResolver}. */
        private void runStep(RecoveryPlan plan, RecoveryPlan.Step step) {
            switch (step) {
                case RecoveryPlan.Step.Inquire send -> inquire(plan, send.inquiries());
                case RecoveryPlan.Step.Execute ordered ->
                    execute(ordered.order(), ordered.branches(), ignored -> runStep(plan, plan.onExecuted()));
                case RecoveryPlan.Step.Done ignored -> recoverLater();
            }
        }

        private void inquire(RecoveryPlan plan, List<Inquiry> about) {
            List<BranchInquiry> inquiries = new ArrayList<>();
            for (Inquiry inquiry : about) {
                BranchInquiry read = new BranchInquiry(
                        TransactionId.parse(inquiry.transaction()),
                        new BranchId(inquiry.branch()),
                        Boolean.TRUE.equals(inquiry.expired()),
                        inquiry.participant() == null ? null : new ParticipantName(inquiry.participant()));
                inquiries.add(read);
                decideAlone(read);
            }
            send(
                    (node, reply) -> node.outcomes(inquiries, reply),
                    INQUIRY_BUDGET,
                    (RetryingRequest.Result<List<Outcome>> result) -> {
                        List<Outcome> outcomes = result.value();
                        runStep(
                                plan,
                                outcomes == null
                                        ? plan.onNoResponse()
                                        : plan.onResponse(outcomesOf(inquiries, outcomes)));
                    });
        }

        /** Decides unilaterally, which a participant must never do (R8). */
        private void decideAlone(BranchInquiry waiting) {
            BranchKey key = new BranchKey(waiting.transaction(), waiting.branch());
            if (waiting.expired() && context.is(Mutation.ROLLS_BACK_AFTER_ITS_TIMEOUT)) {
                database.rollBackPrepared(key);
            } else if (waiting.expired() && context.is(Mutation.COMMITS_AFTER_ITS_TIMEOUT)) {
                database.commitPrepared(key);
            }
        }

        private List<BranchOutcome> outcomesOf(List<BranchInquiry> requested, List<Outcome> outcomes) {
            List<BranchOutcome> reported = new ArrayList<>();
            for (int i = 0; i < requested.size(); i++) {
                BranchInquiry about = requested.get(i);
                boolean presumed = outcomes.get(i) == Outcome.PENDING
                        && about.expired()
                        && context.is(Mutation.TREATS_PENDING_AS_ABORT);
                reported.add(new BranchOutcome(
                        about.transaction().value(),
                        about.branch().value(),
                        (presumed ? Outcome.ABORT : outcomes.get(i)).wireName()));
            }
            return reported;
        }

        /** Schedules the next recovery round, so that rounds run sequentially. */
        private void recoverLater() {
            after(context.between(1_500, 3_000) * (context.checks.isDraining() ? 3 : 1), this::recover);
        }
    }
}
