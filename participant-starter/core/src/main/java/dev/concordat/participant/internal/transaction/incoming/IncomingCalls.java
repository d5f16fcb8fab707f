package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.ClusterLookup;
import dev.concordat.participant.internal.transaction.branch.Holders;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeatures;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.TicketContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens the scope of each call that arrives during a global transaction, over any transport. Thread-safe. */
public final class IncomingCalls {

    /** No coordinator decides such an id, so its branches would keep their locks for that long. */
    private static final Duration MAX_ID_AHEAD = Duration.ofHours(1);

    private final ParticipantName participant;
    private final ClusterLookup clusters;

    /** Returns why no branch can currently begin in a scope, or null. */
    private final Function<BranchScope, @Nullable String> refusals;

    private final Withdrawal withdrawal;

    /** The name of this instance. */
    private final String instance;

    /** Finds the instance that holds the local transaction of an earlier call. */
    private final HolderLocator holderLocator;

    private final TransactionFeatures features;
    private final ScopePolicy policy;
    private final EarlierExecutions earlier;
    private final KnownHeaders knownHeaders;
    private final SignatureCheck signatureCheck;

    public IncomingCalls(
            ParticipantName participant,
            ClusterLookup clusters,
            Function<BranchScope, @Nullable String> refusals,
            Withdrawal withdrawal,
            String instance,
            HolderLocator holderLocator,
            TransactionFeatures features,
            ScopePolicy policy,
            EarlierExecutions earlier,
            KnownHeaders knownHeaders) {
        this.participant = participant;
        this.clusters = clusters;
        this.refusals = refusals;
        this.withdrawal = withdrawal;
        this.instance = instance;
        this.holderLocator = holderLocator;
        this.features = features;
        this.policy = policy;
        this.earlier = earlier;
        this.knownHeaders = knownHeaders;
        this.signatureCheck = new SignatureCheck(policy.signatures());
    }

    public String instance() {
        return instance;
    }

    public HolderLocator holderLocator() {
        return holderLocator;
    }

    public Signatures signatures() {
        return policy.signatures();
    }

    /** Verifies and parses the value of {@link TransactionHeader#NAME}. Every transport calls this first. */
    public TransactionHeader accept(String value) throws CallRejectedException {
        if (TicketContext.isIn(value)) {
            throw new CallRejectedException(new Problem(
                    Problem.BAD_REQUEST,
                    "invalid-request",
                    "Not an HTTP call",
                    "the context of a plain REST caller works only over HTTP; nothing was done"));
        }
        signatureCheck.require(TransactionHeader.NAME, value);
        TransactionHeader header = parse(value);
        if (header.transaction().createdAt().isAfter(Instant.now().plus(MAX_ID_AHEAD))) {
            throw new CallRejectedException(
                    new Problem(
                            Problem.BAD_REQUEST,
                            Problem.FUTURE_ID,
                            "Id from the future",
                            "the transaction id is over an hour ahead of this service's clock; nothing was done. Synchronize the clocks"));
        }
        return header;
    }

    private static TransactionHeader parse(String value) throws CallRejectedException {
        try {
            return TransactionHeader.parse(value);
        } catch (IllegalArgumentException e) {
            throw new CallRejectedException(Problem.malformedContext(e));
        }
    }

    /** Verifies and opens a call with this value of {@link ReadOnlyHeader#NAME}. Its scope rejects writes. */
    public IncomingCall openReadOnly(String marker) throws CallRejectedException {
        signatureCheck.require(ReadOnlyHeader.NAME, marker);
        knownHeaders.recordReceived(marker);
        BranchScope scope = SnapshotHeader.parse(marker)
                .map(snapshot -> BranchScope.ofSnapshot(snapshot, System::nanoTime))
                .orElseGet(
                        () -> BranchScope.readOnly(ReadOnlyHeader.parse(marker).timeLeft(), System::nanoTime));
        scope.setPolicy(policy, false);
        return new IncomingCall(scope, Withdrawal.NONE, true, false);
    }

    /** Opens an enlisted call, whose header is a result of {@link #accept}. */
    public IncomingCall open(TransactionHeader header, CallParameters parameters) throws CallRejectedException {
        OwningCluster cluster = clusters.resolve(header.cluster());
        if (cluster == null) {
            throw new CallRejectedException(new Problem(
                    Problem.CONFLICT,
                    Problem.UNKNOWN_CLUSTER,
                    "Unknown cluster",
                    "cluster '" + header.cluster() + "' decides this transaction, and " + participant
                            + " does not use it; nothing was done. Set concordat.coordinator.clusters."
                            + header.cluster() + ".urls there to its nodes"));
        }
        BranchRegistry registry = BranchRegistry.ofCall(header.branch(), participant);
        BranchScope scope = new BranchScope(
                header.transaction(),
                registry,
                header.timeLeft(),
                System::nanoTime,
                new TransactionRules(parameters.singleTransaction(), header.prepare()),
                cluster);
        scope.setPolicy(policy, false);
        scope.setBegunBy(parameters.origin());
        if (parameters.heartbeat() != null) {
            scope.extend(new ScopeHeartbeat(parameters.heartbeat()));
        }
        scope.holders().inherit(parameters.holders());
        scope.holders().inheritList(parameters.holderList());
        features.inOrder().forEach(feature -> feature.receive(header, scope));
        String refusal = hasLostHolder(header, parameters) ? Problem.HOLDER_LOST : refusals.apply(scope);
        if (refusal != null) {
            throw new CallRejectedException(Problem.notAccepting(refusal));
        }
        knownHeaders.recordReceived(header);
        earlier.onOpen(header, scope);
        IncomingCall call =
                new IncomingCall(scope, withdrawal, header.redirectsReported(), header.acceptsCompactBranches());
        call.compareWith(earlier);
        return call;
    }

    /**
     * Whether earlier calls have left work in this service that no instance holds any more. The call would not see that work,
     * and the transaction cannot commit. It would have been forwarded if another instance held it.
     */
    private boolean hasLostHolder(TransactionHeader header, CallParameters parameters) {
        Holders holders = parameters.holders();
        return holders != null
                && holders.participants().contains(participant.value())
                && header.prepare() == PrepareMode.ON_REQUEST
                && !holderLocator.isHeldLocally(header.transaction())
                && !holderLocator.hasEndedLocally(header.transaction());
    }

    /** Returns the other instance to which a call must be forwarded, because only that one can read the snapshot. */
    public Optional<HolderLocator.Holder> findSnapshotHolder(SnapshotHeader snapshot) {
        return snapshot.handlesOf(participant).stream()
                .flatMap(handle -> Stream.ofNullable(handle.instance()))
                .filter(holder -> !holder.equals(instance) && !snapshot.forwarded())
                .findFirst()
                .map(holderLocator::findInstance);
    }
}
