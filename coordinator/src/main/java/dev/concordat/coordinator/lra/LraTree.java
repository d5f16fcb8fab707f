package dev.concordat.coordinator.lra;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A top-level LRA with its nested LRAs and all their participants. It is stored as JSON, so the names of its components
 * and of theirs are part of the log's format.
 *
 * @param baseUrl the prefix of its URLs, which never changes because participants compare ids as strings
 * @param restoreMark the cluster's {@code lost-until} time at the last write, which every restore changes
 * @param lras in the order of starting, so parents precede their children
 * @param participants in the order of joining
 */
record LraTree(String baseUrl, long restoreMark, List<Lra> lras, List<Participant> participants) {

    LraTree {
        lras = List.copyOf(lras);
        participants = List.copyOf(participants);
    }

    Lra root() {
        return lras.getFirst();
    }

    Lra lra(String id) {
        return lras.stream().filter(lra -> lra.id().equals(id)).findFirst().orElseThrow(LraException::unknownLra);
    }

    /** Returns the LRA followed by its ancestors. */
    List<Lra> lineage(String id) {
        List<Lra> lineage = new ArrayList<>();
        for (String next = id; next != null; next = lineage.getLast().parent()) {
            lineage.add(lra(next));
        }
        return lineage;
    }

    /** Returns the ids of the LRA and its descendants. */
    Set<String> subtree(String id) {
        Set<String> ids = new HashSet<>(Set.of(lra(id).id()));
        for (Lra lra : lras) {
            if (ids.contains(lra.parent())) {
                ids.add(lra.id());
            }
        }
        return ids;
    }

    /** Whether the LRA was closed but can still be cancelled. */
    boolean isProvisional(Lra lra) {
        return lra.status().isClose() && root().isActive();
    }

    Stream<Participant> participantsOf(String lra) {
        return participants.stream().filter(participant -> participant.lra().equals(lra));
    }

    Participant participant(String lra, String id) {
        return participantsOf(lra)
                .filter(participant -> participant.id().equals(id))
                .findFirst()
                .orElseThrow(
                        () -> LraException.notFound("The participant is unknown: it has left, or the LRA has ended."));
    }

    Optional<Participant> findParticipant(String lra, Links links) {
        String identity = links.identity();
        return participantsOf(lra)
                .filter(participant -> participant.links().identity().equals(identity))
                .findFirst();
    }

    int textLength() {
        return participants.stream().mapToInt(Participant::textLength).sum();
    }

    /** Whether requests have added to the tree. Statuses and the progress of callbacks do not count, so that it can always finish. */
    boolean holdsMoreThan(LraTree before) {
        return lras.size() > before.lras.size()
                || participants.size() > before.participants.size()
                || requestedText() > before.requestedText();
    }

    private int requestedText() {
        return participants.stream()
                .mapToInt(participant ->
                        participant.links().length() + participant.data().length())
                .sum();
    }

    /** Returns the id as clients know it. Narayana's client reads a nested LRA's parent from the query. */
    String url(String id) {
        String parent = lra(id).parent();
        return baseUrl + "/" + id
                + (parent == null
                        ? ""
                        : "?ParentLRA=" + URLEncoder.encode(baseUrl + "/" + parent, StandardCharsets.UTF_8));
    }

    String recoveryUrl(Participant participant) {
        return baseUrl + "/recovery/" + participant.lra() + "/" + participant.id();
    }

    LraTree withLras(Stream<Lra> changed) {
        return new LraTree(baseUrl, restoreMark, changed.toList(), participants);
    }

    LraTree withParticipants(Stream<Participant> changed) {
        return new LraTree(baseUrl, restoreMark, lras, changed.toList());
    }

    LraTree replace(Lra changed) {
        return withLras(lras.stream().map(lra -> lra.id().equals(changed.id()) ? changed : lra));
    }

    LraTree replace(Participant changed) {
        return withParticipants(participants.stream().map(other -> other.id().equals(changed.id()) ? changed : other));
    }
}
