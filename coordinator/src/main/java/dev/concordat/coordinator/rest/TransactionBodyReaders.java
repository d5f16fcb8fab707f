package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.SagaLimits;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.Durations;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CancelTurnRequest;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.ResolveRequest;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.CallCount;
import dev.concordat.protocol.internal.DisplayNames;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Parses the bodies of transaction requests. Every value in a result has been checked for format and limits. */
@Component
final class TransactionBodyReaders implements BodyReaders {

    private final Coordinator coordinator;
    private final SagaLimits sagaLimits;

    TransactionBodyReaders(Coordinator coordinator, SagaLimits sagaLimits) {
        this.coordinator = coordinator;
        this.sagaLimits = sagaLimits;
    }

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.ofEntries(
                Map.entry(BeginRequest.class, this::begin),
                Map.entry(SagaRequest.class, this::saga),
                Map.entry(SuspendRequest.class, this::suspend),
                Map.entry(ResumeRequest.class, TransactionBodyReaders::resume),
                Map.entry(CancelTurnRequest.class, TransactionBodyReaders::cancelTurn),
                Map.entry(BranchRequest.class, TransactionBodyReaders::branch),
                Map.entry(CommitRequest.class, this::commit),
                Map.entry(CommitsRequest.class, this::commits),
                Map.entry(AbortRequest.class, this::abort),
                Map.entry(OutcomesRequest.class, this::outcomes),
                Map.entry(ResolveRequest.class, TransactionBodyReaders::resolve));
    }

    /** Returns the maximum timeout under the cluster's current policy. */
    private Duration maxLifetime() {
        return coordinator.applied().policy().maxLifetime();
    }

    private BeginRequest begin(JsonFields fields) {
        return new BeginRequest(
                fields.optionalText("name", Texts.MAX_NAME),
                fields.optionalDuration("timeout", maxLifetime()),
                label(fields));
    }

    private static @Nullable String label(JsonFields fields) {
        return DisplayNames.label(fields.optionalText("label", DisplayNames.MAX_LENGTH));
    }

    private SagaRequest saga(JsonFields fields) {
        return new SagaRequest(
                fields.optionalText("name", Texts.MAX_NAME),
                fields.optionalValue(
                        "timeout",
                        text -> Durations.parse(text, sagaLimits.maxLifetime(), "concordat.max-saga-lifetime")),
                label(fields));
    }

    private SuspendRequest suspend(JsonFields fields) {
        return new SuspendRequest(
                fields.index("turn", Integer.MAX_VALUE),
                fields.optionalText("claim", Texts.MAX_NAME),
                branches(fields));
    }

    private static ResumeRequest resume(JsonFields fields) {
        return new ResumeRequest(
                fields.index("turn", Integer.MAX_VALUE),
                fields.text("claim", Texts.MAX_NAME),
                fields.value("timeout", text -> Durations.parse(text, ChronoUnit.FOREVER.getDuration())));
    }

    private static CancelTurnRequest cancelTurn(JsonFields fields) {
        return new CancelTurnRequest(
                fields.index("turn", Integer.MAX_VALUE),
                fields.text("claim", Texts.MAX_NAME),
                fields.optionalReason("reason"),
                branches(fields));
    }

    private static BranchRequest branch(JsonFields fields) {
        return new BranchRequest(
                fields.value("branch", BranchId::new).value(),
                fields.value("participant", ParticipantName::new).value(),
                fields.optionalValue("vote", TransactionBodyReaders::vote),
                fields.optionalRawText("callback"),
                fields.optionalValue("instance", Identifiers::parseInstance),
                fields.optionalValue("kind", TransactionBodyReaders::kind),
                DisplayNames.label(fields.optionalText("name", DisplayNames.MAX_LENGTH)));
    }

    private static BranchRequest listedBranch(JsonFields fields) {
        BranchRequest branch = branch(fields);
        if (branch.kind() != null) {
            throw Problem.INVALID_REQUEST.because("Branch " + branch.branch()
                    + " has a kind, but a list cannot add a step: enlist the step before its work, and list it"
                    + " without kind.");
        }
        return branch;
    }

    private CommitRequest commit(JsonFields fields) {
        return new CommitRequest(
                fields.optionalIndex("calls", CallCount.MAX + 1),
                fields.optionalDuration("timeout", maxLifetime()),
                branches(fields),
                fields.optionalValue("await", text -> Texts.oneOf(text, "completion", "decision")));
    }

    private CommitsRequest commits(JsonFields fields) {
        boolean requestVotes = Boolean.TRUE.equals(fields.optionalFlag("requestVotes"));
        List<GroupedCommit> commits = fields.list("commits", item -> batchedCommit(item, requestVotes));
        if (commits.size() > Limits.MAX_COMMITS) {
            throw Problem.TOO_LARGE.because(
                    "A call carries at most " + Limits.MAX_COMMITS + " commits: split the list.");
        }
        return new CommitsRequest(commits, requestVotes);
    }

    private GroupedCommit batchedCommit(JsonFields fields, boolean requestVotes) {
        String transaction = fields.value("transaction", TransactionId::parse).value();
        List<BranchRequest> branches = branches(fields);
        if (branches == null || (!requestVotes && branches.stream().anyMatch(branch -> branch.vote() == null))) {
            throw Problem.INVALID_REQUEST.because(
                    "Each commit in a list must include its branches with their votes, so that it does not"
                            + " wait for the participants of another: send commits without votes separately, to"
                            + " /v1/transactions/{id}/commit, or in a list with requestVotes: true.");
        }
        return new GroupedCommit(
                transaction,
                branches,
                fields.optionalText("traceparent", Texts.MAX_NAME),
                fields.optionalRawText("receipts"));
    }

    private AbortRequest abort(JsonFields fields) {
        return new AbortRequest(fields.optionalReason("reason"), branches(fields));
    }

    private OutcomesRequest outcomes(JsonFields fields) {
        List<Inquiry> inquiries = fields.list("inquiries", this::inquiry);
        if (inquiries.size() > Limits.MAX_INQUIRIES) {
            throw Problem.TOO_LARGE.because(
                    "A call carries at most " + Limits.MAX_INQUIRIES + " inquiries: split the list.");
        }
        return new OutcomesRequest(inquiries);
    }

    private static ResolveRequest resolve(JsonFields fields) {
        return new ResolveRequest(
                fields.value("outcome", text -> Texts.oneOf(text, "committed", "aborted")), requiredReason(fields));
    }

    private Inquiry inquiry(JsonFields fields) {
        return new Inquiry(
                fields.value("transaction", TransactionId::parse).value(),
                fields.value("branch", BranchId::new).value(),
                fields.optionalFlag("expired"),
                fields.optionalValue("participant", name -> new ParticipantName(name).value()));
    }

    /** Reads the branch list and drops duplicates. */
    static @Nullable List<BranchRequest> branches(JsonFields fields) {
        List<BranchRequest> listed = fields.optionalList("branches", TransactionBodyReaders::listedBranch);
        if (listed == null) {
            return null;
        }
        List<BranchRequest> distinct = new ArrayList<>(new LinkedHashSet<>(listed));
        if (distinct.size() > Limits.MAX_BRANCHES) {
            throw Problem.TOO_LARGE.because("A transaction has at most " + Limits.MAX_BRANCHES
                    + " branches: use several transactions, or let one participant do more.");
        }
        return distinct;
    }

    private static String kind(String text) {
        if (!BranchRequest.STEP.equals(Texts.keyword(text))) {
            throw new IllegalArgumentException("it must be step, or absent");
        }
        return BranchRequest.STEP;
    }

    private static String vote(String text) {
        return Texts.oneOf(text, Vote.PREPARED.wireName(), Vote.READ_ONLY.wireName());
    }

    private static String requiredReason(JsonFields fields) {
        String reason = Texts.sanitizeReason(fields.rawText("reason"));
        if (reason.isBlank()) {
            throw Problem.INVALID_REQUEST.because("reason is blank: describe what you found.");
        }
        return reason;
    }
}
