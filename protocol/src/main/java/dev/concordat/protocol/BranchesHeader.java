package dev.concordat.protocol;

import dev.concordat.protocol.internal.ClusterIds;
import dev.concordat.protocol.internal.StructuredField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The response header {@value #NAME}, an RFC 9651 list of the branches that a call created: the callee's own and those
 * of its nested calls (contract.md 4). An empty list means that no transactional work was done.
 *
 * @param branches in the order of the header
 */
public record BranchesHeader(List<Entry> branches) {

    /** Field name. */
    public static final String NAME = "Concordat-Branches";

    public BranchesHeader {
        branches = List.copyOf(branches);
    }

    /**
     * One member of the list: a branch that has voted, or whose local transaction is held open until its vote is
     * requested.
     *
     * @param vote absent if and only if the branch is held open
     * @param instance the instance that holds the local transaction open and can prepare it; absent if it is not held
     *     open
     * @param cause optional human-readable reason for a refusal
     * @param cluster the coordinator cluster whose decision the branch follows; absent for its participant's default cluster
     */
    public record Entry(
            BranchId branch,
            ParticipantName participant,
            @Nullable Vote vote,
            @Nullable String instance,
            @Nullable String cause,
            @Nullable String cluster) {

        /** Longest cause that is sent, in characters. */
        public static final int MAX_CAUSE = 500;

        private static final String LEFT_OUT = "left-out";
        private static final String LOCKED = "locked";

        public Entry {
            if ((vote == null) == (instance == null)) {
                throw new IllegalArgumentException("branch " + branch + " has either a vote or an instance");
            }
            cause = cause == null ? null : printable(cause);
            if (cluster != null) {
                ClusterIds.check(cluster);
            }
        }

        /** Creates an entry that names no cluster. */
        public Entry(
                BranchId branch,
                ParticipantName participant,
                @Nullable Vote vote,
                @Nullable String instance,
                @Nullable String cause) {
            this(branch, participant, vote, instance, cause, null);
        }

        /** Returns this entry for a branch of the given cluster. */
        public Entry withCluster(@Nullable String owner) {
            return new Entry(branch, participant, vote, instance, cause, owner);
        }

        /** Creates an entry for a branch that has voted. */
        public Entry(BranchId branch, ParticipantName participant, Vote vote) {
            this(branch, participant, vote, null, null);
        }

        /** Creates an entry for a refused branch, with the cause. */
        public static Entry refused(BranchId branch, ParticipantName participant, @Nullable String cause) {
            return new Entry(branch, participant, Vote.REFUSED, null, cause);
        }

        /**
         * Creates the notice that a nested call may have left a prepared branch that no list names. The initiator must then request
         * a decision even if it has nothing to commit.
         *
         * @param unused an id that no branch has
         */
        public static Entry leftOut(BranchId unused, ParticipantName participant) {
            return new Entry(unused, participant, Vote.READ_ONLY, null, LEFT_OUT);
        }

        /** Whether this is the notice of {@link #leftOut}. */
        public boolean isLeftOut() {
            return vote == Vote.READ_ONLY && LEFT_OUT.equals(cause);
        }

        /**
         * Creates the notice that the call has acquired a transaction lock.
         *
         * @param unused an id that no branch has
         */
        public static Entry locked(BranchId unused, ParticipantName participant) {
            return new Entry(unused, participant, Vote.READ_ONLY, null, LOCKED);
        }

        /** Whether this is the notice of {@link #locked}. */
        public boolean isLocked() {
            return vote == Vote.READ_ONLY && LOCKED.equals(cause);
        }

        /** Creates an entry for a branch whose local transaction the given instance holds open. */
        public static Entry held(BranchId branch, ParticipantName participant, String instance) {
            return new Entry(branch, participant, null, instance, null);
        }

        /** Reduces the text to one line of characters that are valid in a header. */
        static String printable(String text) {
            String line = text.replaceAll("[^\\x20-\\x7e]", "?");
            return line.length() <= MAX_CAUSE ? line : line.substring(0, MAX_CAUSE);
        }
    }

    /** The field value; the empty string for an empty list. */
    public String format() {
        return branches.stream().map(BranchesHeader::item).collect(Collectors.joining(", "));
    }

    /**
     * Returns the field value in the compact form: items are grouped by participant and vote, and only the first of a
     * group has parameters. Only for callers that {@linkplain TransactionHeader#acceptsCompactBranches() accept it}.
     */
    public String formatCompact() {
        Map<String, StringBuilder> groups = new LinkedHashMap<>();
        for (Entry entry : branches) {
            boolean repeatable = entry.vote() != null && entry.cause() == null;
            String key = repeatable ? parameters(entry) : item(entry);
            StringBuilder group = groups.putIfAbsent(key, new StringBuilder(item(entry)));
            if (group != null && repeatable) {
                group.append(", ").append(StructuredField.quote(entry.branch().value()));
            }
        }
        return String.join(", ", groups.values());
    }

    private static String item(Entry entry) {
        return StructuredField.quote(entry.branch().value()) + parameters(entry);
    }

    private static String parameters(Entry entry) {
        return ";participant="
                + StructuredField.quote(entry.participant().value())
                + (entry.vote() == null ? "" : ";vote=" + entry.vote().wireName())
                + (entry.instance() == null ? "" : ";instance=" + StructuredField.quote(entry.instance()))
                + (entry.cause() == null ? "" : ";cause=" + StructuredField.quote(entry.cause()))
                + ClusterParameter.format(entry.cluster());
    }

    /**
     * Reads a field value; unknown parameters are ignored. A participant is accepted as a string or as a token, a vote
     * as a token or as a string. An item without parameters has the participant, vote and cluster of the item before it.
     *
     * @throws IllegalArgumentException if it is not a well-formed list or a parameter is missing
     */
    public static BranchesHeader parse(String value) {
        StructuredField field = new StructuredField(value);
        List<Entry> entries = new ArrayList<>();
        if (field.isAtEnd()) {
            return new BranchesHeader(entries);
        }
        do {
            String branch = field.string();
            Map<String, Object> parameters = field.parameters();
            Entry previous = entries.isEmpty() ? null : entries.get(entries.size() - 1);
            entries.add(
                    parameters.isEmpty() && previous != null && previous.vote() != null
                            ? new Entry(new BranchId(branch), previous.participant(), previous.vote())
                                    .withCluster(previous.cluster())
                            : entry(new BranchId(branch), parameters).withCluster(ClusterParameter.parse(parameters)));
        } while (field.nextMember());
        return new BranchesHeader(entries);
    }

    /** A vote takes precedence over the instance that held the branch open. */
    private static Entry entry(BranchId branch, Map<String, Object> parameters) {
        ParticipantName participant = new ParticipantName(text(parameters, "participant"));
        if (!parameters.containsKey("vote") && parameters.containsKey("instance")) {
            return Entry.held(branch, participant, text(parameters, "instance"));
        }
        return new Entry(
                branch,
                participant,
                Vote.fromWire(text(parameters, "vote")),
                null,
                parameters.get("cause") instanceof CharSequence cause ? cause.toString() : null);
    }

    private static String text(Map<String, Object> parameters, String name) {
        if (parameters.get(name) instanceof CharSequence text) {
            return text.toString();
        }
        throw new IllegalArgumentException(name + " is missing");
    }
}
