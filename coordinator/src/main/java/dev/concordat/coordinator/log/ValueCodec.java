package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.AbortReasonRecord;
import dev.concordat.coordinator.log.wire.BranchSpecRecord;
import dev.concordat.coordinator.log.wire.DatabaseRecord;
import dev.concordat.coordinator.log.wire.DurationRecord;
import dev.concordat.coordinator.log.wire.FoundRecord;
import dev.concordat.coordinator.log.wire.NodeRecord;
import dev.concordat.coordinator.log.wire.PolicyRecord;
import dev.concordat.coordinator.log.wire.ResolutionRecord;
import dev.concordat.coordinator.log.wire.VoteRecord;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Policy;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Encodes and decodes the values that entries and snapshots share. Enums are mapped by name, never by ordinal. */
final class ValueCodec {

    private ValueCodec() {}

    /** Interns a string that many transactions share, so that the JVM keeps one copy while any of them is retained. */
    static String intern(String text) {
        return text.intern();
    }

    /** Maps a list without a stream, because this runs for every transaction in the log. */
    static <T, R> List<R> mapAll(List<T> from, Function<T, R> decoder) {
        List<R> mapped = new ArrayList<>(from.size());
        for (T element : from) {
            mapped.add(decoder.apply(element));
        }
        return mapped;
    }

    static DurationRecord encode(Duration duration) {
        return DurationRecord.newBuilder()
                .setSeconds(duration.getSeconds())
                .setNanos(duration.getNano())
                .build();
    }

    static Duration decode(DurationRecord duration) {
        return Duration.ofSeconds(duration.getSeconds(), duration.getNanos());
    }

    static PolicyRecord encode(Policy policy) {
        return PolicyRecord.newBuilder()
                .setMaxLifetime(encode(policy.maxLifetime()))
                .setOutcomeRetention(encode(policy.outcomeRetention()))
                .build();
    }

    static Policy decode(PolicyRecord policy) {
        return new Policy(decode(policy.getMaxLifetime()), decode(policy.getOutcomeRetention()));
    }

    static BranchSpecRecord encode(BranchSpec spec) {
        BranchSpecRecord.Builder record = BranchSpecRecord.newBuilder()
                .setBranch(spec.branch().value())
                .setStep(spec.step())
                .setParticipant(spec.participant().value());
        Optional.ofNullable(spec.callback()).ifPresent(record::setCallback);
        Optional.ofNullable(spec.vote()).map(ValueCodec::encode).ifPresent(record::setVote);
        Optional.ofNullable(spec.name()).ifPresent(record::setName);
        Optional.ofNullable(spec.instance()).ifPresent(record::setInstance);
        return record.build();
    }

    static BranchSpec decode(BranchSpecRecord spec) {
        return new BranchSpec(
                new BranchId(intern(spec.getBranch())),
                new ParticipantName(intern(spec.getParticipant())),
                spec.hasCallback() ? intern(spec.getCallback()) : null,
                spec.hasVote() ? decode(spec.getVote()) : null,
                spec.hasInstance() ? intern(spec.getInstance()) : null,
                spec.getStep(),
                spec.hasName() ? intern(spec.getName()) : null);
    }

    static ResolutionRecord encode(Resolution resolution) {
        return ResolutionRecord.newBuilder()
                .setOutcome(encode(resolution.outcome()))
                .setReason(resolution.reason())
                .setOperator(resolution.operator())
                .build();
    }

    static Resolution decode(ResolutionRecord resolution) {
        return new Resolution(decode(resolution.getOutcome()), resolution.getReason(), resolution.getOperator());
    }

    static AbortReasonRecord encode(AbortReason reason) {
        return switch (reason) {
            case VOTE_REFUSED -> AbortReasonRecord.ABORT_REASON_VOTE_REFUSED;
            case PARTICIPANT_UNREACHABLE -> AbortReasonRecord.ABORT_REASON_PARTICIPANT_UNREACHABLE;
            case PREPARE_TIMEOUT -> AbortReasonRecord.ABORT_REASON_PREPARE_TIMEOUT;
            case DEADLINE_PASSED -> AbortReasonRecord.ABORT_REASON_DEADLINE_PASSED;
            case REQUESTED -> AbortReasonRecord.ABORT_REASON_REQUESTED;
            case IN_DOUBT_INQUIRY -> AbortReasonRecord.ABORT_REASON_IN_DOUBT_INQUIRY;
            case DEADLOCK -> AbortReasonRecord.ABORT_REASON_DEADLOCK;
        };
    }

    static AbortReason decode(AbortReasonRecord reason) {
        return switch (reason) {
            case ABORT_REASON_VOTE_REFUSED -> AbortReason.VOTE_REFUSED;
            case ABORT_REASON_PARTICIPANT_UNREACHABLE -> AbortReason.PARTICIPANT_UNREACHABLE;
            case ABORT_REASON_PREPARE_TIMEOUT -> AbortReason.PREPARE_TIMEOUT;
            case ABORT_REASON_DEADLINE_PASSED -> AbortReason.DEADLINE_PASSED;
            case ABORT_REASON_REQUESTED -> AbortReason.REQUESTED;
            case ABORT_REASON_IN_DOUBT_INQUIRY -> AbortReason.IN_DOUBT_INQUIRY;
            case ABORT_REASON_DEADLOCK -> AbortReason.DEADLOCK;
            case ABORT_REASON_UNSPECIFIED, UNRECOGNIZED -> throw unknown("abort reason");
        };
    }

    private static VoteRecord encode(Vote vote) {
        return switch (vote) {
            case PREPARED -> VoteRecord.VOTE_PREPARED;
            case READ_ONLY -> VoteRecord.VOTE_READ_ONLY;
            case REFUSED -> VoteRecord.VOTE_REFUSED;
        };
    }

    private static Vote decode(VoteRecord vote) {
        return switch (vote) {
            case VOTE_PREPARED -> Vote.PREPARED;
            case VOTE_READ_ONLY -> Vote.READ_ONLY;
            case VOTE_REFUSED -> Vote.REFUSED;
            case VOTE_UNSPECIFIED, UNRECOGNIZED -> throw unknown("vote");
        };
    }

    private static FoundRecord encode(Resolution.VerifiedOutcome verifiedOutcome) {
        return switch (verifiedOutcome) {
            case COMMITTED -> FoundRecord.FOUND_COMMITTED;
            case ABORTED -> FoundRecord.FOUND_ABORTED;
        };
    }

    private static Resolution.VerifiedOutcome decode(FoundRecord found) {
        return switch (found) {
            case FOUND_COMMITTED -> Resolution.VerifiedOutcome.COMMITTED;
            case FOUND_ABORTED -> Resolution.VerifiedOutcome.ABORTED;
            case FOUND_UNSPECIFIED, UNRECOGNIZED -> throw unknown("operator's finding");
        };
    }

    static UnreadableLogException unknown(String description) {
        return new UnreadableLogException(
                "this version does not know the " + description + "; was it written by a newer one?");
    }

    static NodeRecord encode(ClusterNode from) {
        return NodeRecord.newBuilder()
                .setNode(from.node())
                .setUrl(from.url())
                .setLevel(from.level())
                .setBuild(from.build())
                .build();
    }

    static ClusterNode decode(NodeRecord from) {
        return new ClusterNode(from.getNode(), from.getUrl(), from.getLevel(), from.getBuild());
    }

    static List<DatabaseRecord> encodeDatabases(List<DatabaseRef> from) {
        return from.stream()
                .map(database -> DatabaseRecord.newBuilder()
                        .setId(database.id())
                        .setName(database.name())
                        .build())
                .toList();
    }

    static List<DatabaseRef> decodeDatabases(List<DatabaseRecord> from) {
        return from.stream()
                .map(database -> new DatabaseRef(database.getId(), database.getName()))
                .toList();
    }
}
