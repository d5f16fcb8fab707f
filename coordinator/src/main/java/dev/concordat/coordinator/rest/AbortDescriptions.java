package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.OperatorAbort;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.AbortPrefix;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Describes the cause of an abort, from its decision and its branches. */
final class AbortDescriptions {

    private static final Pattern REFUSING_BRANCH = Pattern.compile("^branch \\S+ refused(: |$)");

    private AbortDescriptions() {}

    /** Returns one sentence for operators, which names the participant where the record does. */
    static String sentence(GlobalTransaction aborted, AbortReason reason) {
        String text = textOf(aborted, reason);
        OperatorAbort abort = aborted.header().operatorAbort();
        if (abort != null) {
            return "aborted by " + abort.operator() + (text.isEmpty() ? "" : ": " + text);
        }
        return switch (reason) {
            case REQUESTED -> text.isEmpty() ? "an abort was requested" : text;
            case VOTE_REFUSED -> refusal(refusingParticipants(aborted), text);
            case PARTICIPANT_UNREACHABLE -> {
                String participant = unreachableParticipant(aborted);
                yield participant.isEmpty()
                        ? "a participant could not be reached for its vote"
                        : participant + " could not be reached for its vote" + text.substring(participant.length());
            }
            case PREPARE_TIMEOUT -> orUnnamed(silentParticipants(aborted)) + " gave no usable vote in time";
            case DEADLINE_PASSED -> AbortPrefix.INITIATOR_SILENT.parse(text).orElse("it timed out before the commit");
            case IN_DOUBT_INQUIRY -> "a participant timed out waiting for the commit";
            case DEADLOCK -> AbortPrefix.DEADLOCK.format(text.isEmpty() ? null : text);
        };
    }

    private static String refusal(String participants, String text) {
        if (participants.isEmpty() && !text.isEmpty()) {
            return text;
        }
        String cause = REFUSING_BRANCH.matcher(text).replaceFirst("");
        return orUnnamed(participants) + " refused" + (cause.isEmpty() ? "" : ": " + cause);
    }

    private static String orUnnamed(String participants) {
        return participants.isEmpty() ? "a participant" : participants;
    }

    /** Returns the participants whose vote was a refusal, separated by commas; empty if there are none. */
    static String refusingParticipants(GlobalTransaction aborted) {
        return participants(aborted, branch -> branch.vote() == Vote.REFUSED);
    }

    /** Returns the participants that have not voted, likewise. */
    static String silentParticipants(GlobalTransaction aborted) {
        return participants(aborted, branch -> branch.vote() == null && !branch.isStep());
    }

    /** Returns the participant that a voting round could not reach; empty for a summary. */
    static String unreachableParticipant(GlobalTransaction aborted) {
        String text = textOf(aborted, AbortReason.PARTICIPANT_UNREACHABLE);
        return participants(aborted, branch -> text.startsWith(branch.participant() + ": "));
    }

    private static String participants(GlobalTransaction aborted, Predicate<Branch> filter) {
        return aborted.branches().all().stream()
                .filter(filter)
                .map(branch -> branch.participant().value())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Returns the text of the decision without its reason, which versions up to 0.9 have stored twice. */
    private static String textOf(GlobalTransaction aborted, AbortReason reason) {
        return AbortPrefix.of(reason).strip(detailOf(aborted, reason));
    }

    /** Returns the detail of the decision, which starts with the reason. A summary has only that, unless it is a saga's. */
    static String detailOf(GlobalTransaction aborted, AbortReason reason) {
        return Objects.requireNonNullElse(aborted.timeline().abortDetail(), reason.wireName());
    }
}
