package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.deadline.SteppedDeadlines;
import dev.concordat.coordinator.dispatch.BranchKey;
import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.CircuitSettings;
import dev.concordat.coordinator.dispatch.DispatchSettings;
import dev.concordat.coordinator.dispatch.SteppedCircuits;
import dev.concordat.coordinator.dispatch.SteppedDispatcher;
import dev.concordat.coordinator.dispatch.SteppedRound;
import dev.concordat.coordinator.dispatch.SteppedSharedRound;
import dev.concordat.coordinator.dispatch.Verb;
import dev.concordat.coordinator.rest.ServedResponse;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.BranchInquiry;
import dev.concordat.coordinator.runtime.CommitSpec;
import dev.concordat.coordinator.runtime.GroupCommit;
import dev.concordat.coordinator.runtime.IndeterminateException;
import dev.concordat.coordinator.runtime.OverloadedException;
import dev.concordat.coordinator.runtime.SteppedCoordinator;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LockRules;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A simulated coordinator node, which can crash and restart from a snapshot and the log. */
final class SimulatedNode implements InstantSource, SteppedCoordinator.Schedule {

    private static final Duration TIMEOUT = Duration.ofMillis(1_500);
    private static final Duration IDLE = Duration.ofSeconds(8);
    private static final long CALL_TIMEOUT = 1_500;
    private static final DispatchSettings DISPATCH = dispatch(Duration.ofMillis(100), Duration.ofSeconds(4));
    private static final DispatchSettings WITHOUT_BACK_OFF = dispatch(Duration.ofMillis(1), Duration.ofMillis(1));

    private static DispatchSettings dispatch(Duration firstBackOff, Duration maxBackOff) {
        return new DispatchSettings(8, 2, firstBackOff, maxBackOff, CircuitSettings.DEFAULT, Duration.ofSeconds(1));
    }

    /**
     * A node's response.
     *
     * @param served its HTTP form
     * @param value its content, such as the state machine's reply; null if the request failed
     */
    record Response<T>(ServedResponse served, @Nullable T value) {}

    /** One process incarnation, with all state that a crash destroys. */
    private static final class Incarnation {
        final SimulatedLog log;
        final SteppedCoordinator coordinator;
        final SteppedDeadlines deadlines;
        final SteppedDispatcher dispatcher;
        final AppliedFeed feed;
        final Map<TransactionId, Integer> commitRequests = new TreeMap<>();
        final Set<BranchKey> delivered = new HashSet<>();
        final SteppedCircuits circuits;

        Incarnation(
                SimulatedLog log,
                SteppedCoordinator coordinator,
                SteppedDeadlines deadlines,
                SteppedDispatcher dispatcher,
                AppliedFeed feed,
                SteppedCircuits circuits) {
            this.circuits = circuits;
            this.log = log;
            this.coordinator = coordinator;
            this.deadlines = deadlines;
            this.dispatcher = dispatcher;
            this.feed = feed;
        }
    }

    final int number;
    private final String name;
    private final SimulationContext context;
    private long incarnation;
    private boolean up;
    private long clockOffset;
    private long slowness;
    private Incarnation current;
    private Snapshot snapshot;
    private boolean believesToLead;
    private boolean ready;
    private final Map<TransactionId, Long> refusedSince = new TreeMap<>();
    private final Map<TransactionId, Integer> callsInFlight = new TreeMap<>();
    private long electedTerm;
    private long readyFrom;
    private long roundsStarted;

    SimulatedNode(SimulationContext context, int number) {
        this.context = context;
        this.number = number;
        this.name = "n" + number;
        this.snapshot = new Snapshot(context.first, 0);
        this.current = begin();
        this.up = true;
    }

    private Incarnation begin() {
        incarnation++;
        AppliedFeed feed = new AppliedFeed();
        CoordinatorState restored = snapshot.restored(context.core);
        SimulatedLog log = new SimulatedLog(context, this, incarnation, restored, snapshot.size(), feed);
        if (snapshot.size() > 0) {
            feed.onApplied(snapshot.size(), List.of(), restored);
        }
        GroupCommit submission = new GroupCommit(log, Runnable::run, () -> false);
        SteppedCircuits circuits = new SteppedCircuits(DISPATCH.circuit(), this::monotonicNow);
        SteppedCoordinator coordinator = new SteppedCoordinator(
                log,
                submission,
                watched(new SteppedRound(
                        log::applied, this::prepare, circuits, DISPATCH, incarnationSchedule(), context.random)),
                this,
                incarnationSchedule(),
                TIMEOUT,
                new NodeMutations(context));
        SteppedDeadlines deadlines = new SteppedDeadlines(submission, this, context.eventQueue::nanos, IDLE);
        feed.subscribe(deadlines.listener());
        SteppedDispatcher dispatcher = new SteppedDispatcher(
                context.is(Mutation.RETRIES_WITHOUT_BACK_OFF) ? WITHOUT_BACK_OFF : DISPATCH,
                circuits,
                context.random,
                submission,
                this::deliver,
                incarnationSchedule(),
                this::losesTrack,
                new DispatchMutations(context::is));
        feed.subscribe(dispatcher);
        return new Incarnation(log, coordinator, deadlines, dispatcher, feed, circuits);
    }

    private SteppedCoordinator.Round watched(SteppedCoordinator.Round round) {
        return (id, branches, timeout, callback) -> {
            List<Branch> requested = context.is(Mutation.PREPARES_HELD_BRANCH_AT_ANY_INSTANCE)
                    ? branches.stream().map(SimulatedNode::withoutHolder).toList()
                    : branches;
            roundsStarted++;
            refusedSince.remove(id);
            round.requestVotes(id, requested, timeout, result -> {
                context.checks.onRoundResult(result);
                Long refused = refusedSince.remove(id);
                Long since = callsInFlight.containsKey(id) ? null : refused;
                context.checks.roundEnded(since == null ? -1 : context.eventQueue.now() - since);
                callback.accept(result);
            });
        };
    }

    private static Branch withoutHolder(Branch branch) {
        BranchSpec spec = branch.spec();
        return new Branch(
                new BranchSpec(spec.branch(), spec.participant(), spec.callback(), spec.vote()),
                branch.state(),
                branch.delivery(),
                branch.resolution());
    }

    private boolean losesTrack() {
        boolean loses = context.faults.losesTrack();
        if (loses) {
            context.cover(CoverageGoal.DISPATCHER_LOST_TRACK);
        }
        return loses;
    }

    /** Returns a schedule whose events are dropped when this incarnation crashes. */
    private SteppedCoordinator.Schedule incarnationSchedule() {
        long ownIncarnation = incarnation;
        return new SteppedCoordinator.Schedule() {
            @Override
            public long nanos() {
                return context.eventQueue.nanos();
            }

            @Override
            public void after(long millis, Runnable action) {
                context.eventQueue.after(millis, () -> {
                    if (up && incarnation == ownIncarnation) {
                        action.run();
                    }
                });
            }
        };
    }

    void start() {
        checkDeadlines();
    }

    private void checkDeadlines() {
        if (up && !context.is(Mutation.NEVER_CHECKS_DEADLINES)) {
            current.deadlines.check();
        }
        context.eventQueue.after(
                context.checks.isDraining() ? 4_000 : context.faults.healed() ? 1_000 : 400, this::checkDeadlines);
    }

    @Override
    public long nanos() {
        return context.eventQueue.nanos();
    }

    @Override
    public void after(long millis, Runnable action) {
        long ownIncarnation = incarnation;
        context.eventQueue.after(millis, () -> {
            if (up && incarnation == ownIncarnation) {
                action.run();
            }
        });
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    /** Returns this node's wall clock, which may be wrong. */
    @Override
    public long millis() {
        return SimulationContext.START + context.eventQueue.now() + clockOffset;
    }

    private Instant monotonicNow() {
        return Instant.ofEpochMilli(SimulationContext.START + context.eventQueue.now());
    }

    void setClock(long offset) {
        clockOffset = offset;
    }

    void setSlowness(long millis) {
        slowness = millis;
    }

    long lag() {
        return context.between(1, 9) + slowness;
    }

    String name() {
        return name;
    }

    boolean isUp() {
        return up;
    }

    /** Returns whether no delivery, proposal or response is pending (L6). */
    boolean isIdle() {
        return current.log.isIdle() && current.deadlines.isIdle() && current.dispatcher.isIdle();
    }

    SimulatedLog log() {
        return current.log;
    }

    boolean believesToLead() {
        return believesToLead;
    }

    boolean isReady() {
        return up && ready;
    }

    void catchUp() {
        if (up) {
            current.log.catchUp();
        }
    }

    void elected(long term, long from) {
        believesToLead = true;
        ready = false;
        electedTerm = term;
        readyFrom = from;
        applied(current.log.size());
    }

    /** A leader becomes ready once it has applied the entries of earlier terms. */
    void applied(long size) {
        if (believesToLead && !ready && size >= readyFrom) {
            ready = true;
            current.feed.onLeaderReady(electedTerm);
        }
    }

    void deposed() {
        if (up && believesToLead) {
            believesToLead = false;
            ready = false;
            current.feed.onNotLeader();
            closeChannels();
        }
    }

    private void closeChannels() {
        if (context.polling != null) {
            context.polling.close(this);
        }
    }

    void takeSnapshot() {
        if (up) {
            snapshot = new Snapshot(current.log.applied(), current.log.size());
        }
    }

    boolean crashesAt(CrashPoint point) {
        if (up && context.faults.crashes()) {
            context.coverage.crashed(point);
            context.log(null, () -> name() + " dies at " + point);
            crash(context.between(200, 4_000));
            return true;
        }
        return false;
    }

    /** Crashes the node, and restarts it after the given time. */
    void crash(long downtime) {
        if (!up) {
            return;
        }
        if (current.dispatcher.delayed().dueAt() != Long.MAX_VALUE) {
            context.cover(CoverageGoal.LEADER_CRASHED_WITH_DELAYED_ORDERS);
        }
        up = false;
        closeChannels();
        refusedSince.clear();
        callsInFlight.clear();
        believesToLead = false;
        ready = false;
        context.cover(CoverageGoal.NODE_CRASHED);
        context.trace.mark(3_000 + number);
        context.eventQueue.after(downtime, this::restart);
    }

    void restart() {
        if (up) {
            return;
        }
        if (snapshot.size() > 0) {
            context.cover(CoverageGoal.RESTARTED_FROM_A_SNAPSHOT);
        }
        if (context.is(Mutation.RESTART_SKIPS_AN_ENTRY) && snapshot.size() + 1 < context.raft.size()) {
            snapshot = snapshot.mislabelled();
        }
        current = begin();
        up = true;
        current.log.catchUp();
    }

    // Incoming requests.

    private <T> SteppedCoordinator.ResultHandler<T> handlerFor(
            Function<T, ServedResponse> served, Consumer<Response<T>> reply) {
        return new SteppedCoordinator.ResultHandler<>(
                value -> respond(reply, new Response<>(served.apply(value), value)),
                failure -> respond(reply, new Response<>(ServedResponse.of(failure), null)));
    }

    private <T> void respond(Consumer<Response<T>> reply, Response<T> response) {
        if (!crashesAt(CrashPoint.NODE_BEFORE_RESPONSE)) {
            reply.accept(response);
            crashesAt(CrashPoint.NODE_AFTER_RESPONSE);
        }
    }

    /** Returns whether the API rejects the request because of this node's clock. */
    private <T> boolean isRejected(TransactionId id, Consumer<Response<T>> reply) {
        ServedResponse refusal = ServedResponse.ofIdTimeCheck(this, id);
        if (refusal != null) {
            context.cover(CoverageGoal.REJECTED_FOR_CLOCK_SKEW);
            respond(reply, new Response<>(refusal, null));
        }
        return refusal != null;
    }

    void commit(TransactionId id, List<BranchSpec> branches, Duration voting, Consumer<Response<Reply>> reply) {
        long roundsBefore = roundsStarted;
        commit(current.coordinator::commit, id, branches, voting, reply);
        if (roundsStarted > roundsBefore) {
            context.cover(CoverageGoal.ROUND_STARTED_WITHOUT_A_READ);
        }
    }

    private void commit(
            BiConsumer<CommitSpec, SteppedCoordinator.ResultHandler<Reply>> flow,
            TransactionId id,
            List<BranchSpec> branches,
            Duration voting,
            Consumer<Response<Reply>> reply) {
        if (isRejected(id, reply)) {
            return;
        }
        if (context.is(Mutation.DELIVERS_UNCOMMITTED_DECISION)) {
            for (BranchSpec branch : branches) {
                if (branch.vote() == Vote.PREPARED) {
                    Delivery early = new Delivery(
                            id, branch.branch(), branch.participant(), null, null, Decision.COMMIT, 0, null, false);
                    deliver(SimulatedService.urlOf(branch.participant()), List.of(early), ignored -> {});
                }
            }
        }
        int requested = current.commitRequests.merge(id, 1, Integer::sum);
        FinishingInstance.announce(context, current.dispatcher.delayed(), id, branches, requested > 1);
        Incarnation asking = current;
        SteppedCoordinator.ResultHandler<Reply> response = handlerFor(ServedResponse::ofCommit, reply);
        flow.accept(
                new CommitSpec(id, branches, voting, Duration.ZERO),
                new SteppedCoordinator.ResultHandler<>(response.then(), failure -> {
                    boolean alone = requested == 1 && Objects.equals(asking.commitRequests.get(id), 1);
                    if (alone && !(failure instanceof IndeterminateException)) {
                        context.checks.checkNothingProposed(this, incarnation, id);
                    }
                    response.failed().accept(failure);
                }));
    }

    /** Handles a commit that was sent without its group. */
    void commit(CommitGroups.Commit commit, Consumer<Response<Reply>> reply) {
        commit(commit.id(), commit.branches(), SimulatedInitiator.VOTING, reply);
    }

    /** Handles several commits in one request. Each is decided independently, and the response waits for the last. */
    void commits(List<CommitGroups.Commit> commits, Consumer<Response<List<CommitGroups.Part>>> reply) {
        if (number == context.older) {
            respond(reply, new Response<>(ServedResponse.of(Problem.NOT_FOUND.because("no such path")), null));
            return;
        }
        if (context.faults.refusesForLoad()) {
            respond(reply, new Response<>(overloaded(), null));
            return;
        }
        long ownIncarnation = incarnation;
        boolean requestsVotes = commits.stream().anyMatch(CommitGroups.Commit::needsVotes);
        SteppedCoordinator.Batch batch = current.coordinator.new Batch();
        Map<Integer, CommitGroups.Part> parts = new TreeMap<>();
        for (int i = 0; i < commits.size() && up && incarnation == ownIncarnation; i++) {
            int place = i;
            TransactionId id = commits.get(i).id();
            Consumer<Response<Reply>> each = response -> {
                parts.put(place, new CommitGroups.Part(id, response));
                if (parts.size() == commits.size()) {
                    reply.accept(new Response<>(ServedResponse.ok(), responsesOf(List.copyOf(parts.values()))));
                }
            };
            if (i > 0 && context.faults.refusesForLoad()) {
                each.accept(new Response<>(overloaded(), null));
            } else if (requestsVotes) {
                commit(batch::commit, id, commits.get(i).branches(), SimulatedInitiator.VOTING, each);
            } else {
                commit(commits.get(i), each);
            }
        }
        if (requestsVotes && up && incarnation == ownIncarnation) {
            batch.requestVotes(sharedRound());
        }
    }

    private SteppedCoordinator.SharedRound sharedRound() {
        return new ObservedSharedRound(
                context,
                new SteppedSharedRound(
                        current.log::applied,
                        this::prepareShared,
                        current.circuits,
                        DISPATCH,
                        incarnationSchedule(),
                        context.random));
    }

    private static ServedResponse overloaded() {
        return ServedResponse.of(new OverloadedException("too many calls are under way"));
    }

    private List<CommitGroups.Part> responsesOf(List<CommitGroups.Part> parts) {
        Response<Reply> first = parts.getFirst().answer();
        return context.is(Mutation.COPIES_FIRST_RESPONSE_TO_GROUP)
                ? parts.stream()
                        .map(part -> new CommitGroups.Part(part.id(), first))
                        .toList()
                : parts;
    }

    void abort(TransactionId id, List<BranchSpec> branches, Consumer<Response<Reply>> reply) {
        apply(new Command.DecideAbort(id, AbortReason.REQUESTED, null, branches), reply);
    }

    void apply(Command command, Consumer<Response<Reply>> reply) {
        if (command instanceof Command.OfTransaction of && isRejected(of.id(), reply)) {
            return;
        }
        current.coordinator.submit(command, handlerFor(ServedResponse::of, reply));
    }

    /** Acquires locks as {@code LockService} does, by events. */
    void acquire(LockOperation.Acquire acquire, Consumer<Response<Reply>> reply) {
        long request = context.random.nextLong();
        long end = context.eventQueue.now() + acquire.maxWait().toMillis();
        SteppedCoordinator.ResultHandler<Reply> response = handlerFor(ServedResponse::of, reply);
        current.coordinator.submit(
                new Command.Locking(request, acquire),
                new SteppedCoordinator.ResultHandler<>(
                        applied -> awaitLocks(request, acquire, end, response), response.failed()));
    }

    private void awaitLocks(
            long request, LockOperation.Acquire acquire, long end, SteppedCoordinator.ResultHandler<Reply> response) {
        Runnable repeated = () -> awaitLocks(request, acquire, end, response);
        if (!current.log.applied().locks().isWaiting(request)) {
            response.then().accept(LockRules.currentReply(current.log.applied(), request, acquire));
        } else if (context.eventQueue.now() < end) {
            context.cover(CoverageGoal.LOCK_AWAITED);
            after(50, repeated);
        } else {
            current.coordinator.submit(
                    new Command.Locking(request, new LockOperation.StopWaiting()),
                    new SteppedCoordinator.ResultHandler<>(stopped -> repeated.run(), response.failed()));
        }
    }

    void find(TransactionId id, Consumer<Response<Reply>> reply) {
        if (isRejected(id, reply)) {
            return;
        }
        current.coordinator.find(id, handlerFor(this::shown, reply));
    }

    private ServedResponse shown(Reply found) {
        ServedResponse right = ServedResponse.of(found);
        String other =
                right.phase().startsWith("commit") ? "aborted" : right.phase().startsWith("abort") ? "committed" : "";
        return context.is(Mutation.SHOWS_THE_OTHER_DECISION) && !other.isEmpty()
                ? new ServedResponse(right.status(), right.type(), other, right.reason(), right.detail())
                : right;
    }

    private static BranchInquiry withoutHolder(BranchInquiry inquiry) {
        return new BranchInquiry(inquiry.transaction(), inquiry.branch(), inquiry.expired(), null);
    }

    /** Returns the outcomes in the order of the inquiries. */
    void outcomes(List<BranchInquiry> inquiries, Consumer<Response<List<Outcome>>> reply) {
        for (BranchInquiry inquiry : inquiries) {
            if (isRejected(inquiry.transaction(), reply)) {
                return;
            }
        }
        SteppedCoordinator.ResultHandler<List<Outcome>> response = handlerFor(ignored -> ServedResponse.ok(), reply);
        current.coordinator.outcomes(
                context.is(Mutation.IGNORES_INQUIRING_PARTICIPANT)
                        ? inquiries.stream().map(SimulatedNode::withoutHolder).toList()
                        : inquiries,
                new SteppedCoordinator.ResultHandler<>(
                        outcomes -> {
                            for (int i = 0; i < outcomes.size(); i++) {
                                context.checks.onInquiryResponse(inquiries.get(i), outcomes.get(i));
                            }
                            response.then().accept(outcomes);
                        },
                        response.failed()));
    }

    // Calls to participants.

    private void deliver(String base, List<Delivery> deliveries, Consumer<CallResult> callback) {
        deliveries.forEach(delivery -> context.checks.sending(this, delivery));
        deliveries.forEach(delivery -> recordDelivery(base, delivery));
        if (context.is(Mutation.KEEPS_CALLING_DEAD_INSTANCE)
                && deliveries.stream().anyMatch(delivery -> isElsewhere(base, delivery))) {
            after(1, () -> callback.accept(new CallResult.NotReached("it is gone")));
            return;
        }
        if (crashesAt(CrashPoint.NODE_BEFORE_DELIVERY)) {
            return;
        }
        Verb verb = deliveries.getFirst().decision() == Decision.COMMIT ? Verb.COMMIT : Verb.ABORT;
        List<BranchKey> keys = deliveries.stream()
                .map(delivery -> new BranchKey(delivery.transaction(), delivery.branch()))
                .toList();
        post(base, null, verb, keys, CALL_TIMEOUT, callback, CrashPoint.NODE_BEFORE_REPORT);
        crashesAt(CrashPoint.NODE_AFTER_DELIVERY);
    }

    private @Nullable Instance holderOf(Delivery delivery) {
        String holder = delivery.holder();
        return holder == null ? null : current.log.applied().directory().find(delivery.participant(), holder);
    }

    private boolean isElsewhere(String base, Delivery delivery) {
        return delivery.holder() != null
                && !base.equals(SimulatedService.urlOf(delivery.participant(), delivery.holder()));
    }

    /**
     * Checks a delivery. Before its first attempt, an incarnation cannot know that the branch's holder is unreachable.
     */
    private void recordDelivery(String base, Delivery delivery) {
        Instance holder = holderOf(delivery);
        boolean first = current.delivered.add(new BranchKey(delivery.transaction(), delivery.branch()));
        boolean mayBeUnreachable = !first
                || delivery.attempts() > 0
                || holder == null
                || !holder.isUp(current.log.applied().now())
                || !current.circuits.isClosed(delivery.participant(), holder.instance());
        context.checks.onDelivery(base, delivery, mayBeUnreachable);
    }

    private void prepare(
            String base,
            @Nullable String instance,
            List<BranchKey> branches,
            Duration timeout,
            Consumer<CallResult> callback) {
        context.checks.onVoteRequest(base, branches);
        long begin = context.eventQueue.now();
        TransactionId id = branches.getFirst().transaction();
        if (!crashesAt(CrashPoint.NODE_BEFORE_PREPARE)) {
            callsInFlight.merge(id, 1, Integer::sum);
            post(
                    base,
                    instance,
                    Verb.PREPARE,
                    branches,
                    Math.min(CALL_TIMEOUT, timeout.toMillis() + 1),
                    result -> {
                        boolean keepsWaiting =
                                context.is(Mutation.WAITS_FOR_DEAD_INSTANCE) && result instanceof CallResult.NotReached;
                        callsInFlight.computeIfPresent(id, (known, calls) -> calls == 1 ? null : calls - 1);
                        watch(branches, begin, result);
                        callback.accept(keepsWaiting ? new CallResult.NoResponse("gone") : result);
                    },
                    CrashPoint.NODE_AFTER_PREPARE);
        }
    }

    private void prepareShared(
            String base,
            @Nullable String instance,
            List<BranchKey> branches,
            Duration timeout,
            Consumer<CallResult> callback) {
        context.checks.onVoteRequest(base, branches);
        if (!up || crashesAt(CrashPoint.NODE_BEFORE_PREPARE)) {
            return;
        }
        if (current.log.size() < context.raft.size()) {
            context.cover(CoverageGoal.VOTES_REQUESTED_FROM_A_STALE_STATE);
        }
        if (branches.stream().map(BranchKey::transaction).distinct().count() > 1) {
            context.cover(CoverageGoal.ORDER_SHARED_BY_TRANSACTIONS);
        }
        Consumer<CallResult> observed = result -> {
            if (result instanceof CallResult.NoResponse) {
                context.cover(CoverageGoal.SHARED_ORDER_WITHOUT_RESPONSE);
            }
            callback.accept(result);
        };
        post(base, instance, Verb.PREPARE, branches, timeout.toMillis(), observed, CrashPoint.NODE_AFTER_PREPARE);
    }

    /** Tracks since when a round has received only refused connections from the holders of its branches. */
    private void watch(List<BranchKey> requested, long begin, CallResult result) {
        for (BranchKey branch : requested) {
            if (context.checks.isHeld(branch)) {
                boolean soon = context.eventQueue.now() - begin < 100;
                if (result instanceof CallResult.NotReached && soon) {
                    refusedSince.putIfAbsent(branch.transaction(), begin);
                } else {
                    refusedSince.remove(branch.transaction());
                }
            }
        }
    }

    private void post(
            String base,
            @Nullable String targetInstance,
            Verb verb,
            List<BranchKey> keys,
            long limit,
            Consumer<CallResult> callback,
            CrashPoint afterwards) {
        SimulatedService.Instance instance = SimulatedService.at(context, base);
        long ownIncarnation = incarnation;
        Consumer<CallResult> received = result -> {
            if (up && incarnation == ownIncarnation && !crashesAt(afterwards)) {
                callback.accept(result);
            }
        };
        if (context.polling != null) {
            context.polling.post(this, instance, targetInstance, verb, keys, limit, received);
            return;
        }
        context.network.call(
                number,
                instance.place(),
                instance::isUp,
                limit,
                (Consumer<List<BranchResult>> reply) -> instance.execute(verb, targetInstance, keys, reply),
                new Network.CallListener<>() {
                    @Override
                    public void onResponse(List<BranchResult> response) {
                        received.accept(new CallResult.Responded(response));
                    }

                    @Override
                    public void onRefused() {
                        received.accept(new CallResult.NotReached("connection refused"));
                    }

                    @Override
                    public void onTimeout() {
                        received.accept(new CallResult.NoResponse("no answer in time"));
                    }
                });
    }
}
