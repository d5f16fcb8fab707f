package dev.concordat.coordinator.lra;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The transitions of an LRA. They are pure and idempotent, because {@link LraStore#update} may repeat them. */
final class LraRules {

    private LraRules() {}

    static LraTree nest(LraTree tree, Lra child) {
        if (tree.lras().stream().anyMatch(lra -> lra.id().equals(child.id()))) {
            return tree;
        }
        Lra parent = requireActive(tree, Objects.requireNonNull(child.parent()), "start a nested LRA in");
        LraLimit.DEPTH.check(tree.lineage(parent.id()).size());
        LraLimit.NESTED.check(tree.lras().size());
        return tree.withLras(Stream.concat(tree.lras().stream(), Stream.of(child)));
    }

    /** Enlists a participant, or updates it if it has joined before. The earliest deadline applies. */
    static LraTree join(LraTree tree, Participant joining, long deadline) {
        Lra lra = tree.lra(joining.lra());
        Optional<Participant> existing = tree.findParticipant(lra.id(), joining.links());
        if (!lra.isActive()
                && existing.filter(stored -> stored.id().equals(joining.id())).isPresent()) {
            // An earlier attempt of this request was stored before the decision.
            return tree;
        }
        boolean isListener =
                !joining.links().has(Relation.COMPENSATE) && !joining.links().has(Relation.COMPLETE);
        if (!lra.isActive()
                && !(isListener && lra.status().isEnding())
                && !(existing.isPresent() && tree.isProvisional(lra))) {
            throw LraException.wrongStatus(lra, "join");
        }
        LraTree limited = tree.replace(lra.withDeadline(Math.min(lra.deadline(), deadline)));
        return existing.isPresent()
                ? update(limited, existing.get(), joining.links(), joining.data())
                : withinLimits(
                        limited.withParticipants(Stream.concat(tree.participants().stream(), Stream.of(joining))));
    }

    static LraTree update(LraTree tree, Participant participant, Links links, String data) {
        return withinLimits(tree.replace(participant.updated(links, data)));
    }

    private static LraTree withinLimits(LraTree tree) {
        tree.participants()
                .forEach(participant -> LraLimit.DATA.check(participant.data().length()));
        LraLimit.PARTICIPANTS.check(tree.participants().size());
        LraLimit.TEXT.check(tree.textLength());
        return tree;
    }

    static LraTree leave(LraTree tree, Participant leaving) {
        boolean hasLeft = !isFinished(tree)
                && tree.participants().stream().noneMatch(other -> other.id().equals(leaving.id()));
        if (hasLeft) {
            return tree;
        }
        requireActive(tree, leaving.lra(), "leave");
        return tree.withParticipants(
                tree.participants().stream().filter(other -> !other.id().equals(leaving.id())));
    }

    static LraTree renew(LraTree tree, String id, long deadline) {
        return tree.replace(requireActive(tree, id, "renew").withDeadline(deadline));
    }

    /** Closes the LRA and its descendants, as far as they are active. */
    static LraTree close(LraTree tree, String id) {
        Set<String> subtree = tree.subtree(id);
        boolean early = !id.equals(tree.root().id());
        return tree.withLras(tree.lras().stream()
                .map(lra -> lra.isActive() && subtree.contains(lra.id()) ? lra.closing(early) : lra));
    }

    /** Cancels the LRA and its descendants, including closed ones, unless the top-level LRA is already decided. */
    static LraTree cancel(LraTree tree, String id) {
        Set<String> affected = tree.subtree(id).stream()
                .filter(member ->
                        tree.root().isActive() && !tree.lra(member).status().isCancel())
                .collect(Collectors.toSet());
        return tree.withLras(tree.lras().stream().map(lra -> affected.contains(lra.id()) ? lra.cancelling() : lra))
                .withParticipants(tree.participants().stream()
                        .map(participant -> affected.contains(participant.lra()) && !participant.hasFailed()
                                ? participant.with(Progress.INITIAL)
                                : participant));
    }

    /** Cancels the active LRAs whose deadline has passed. */
    static LraTree expire(LraTree tree, long now) {
        LraTree result = tree;
        for (Lra lra : tree.lras()) {
            if (lra.isActive() && lra.deadline() <= now) {
                result = cancel(result, lra.id());
            }
        }
        return result;
    }

    /** Removes the deadlines of a tree from a backup: the lost cluster may have closed an LRA that is active in it. */
    static LraTree afterRestore(LraTree tree, long restoreMark) {
        return tree.restoreMark() == restoreMark
                ? tree
                : new LraTree(
                        tree.baseUrl(),
                        restoreMark,
                        tree.lras().stream()
                                .map(lra -> lra.withDeadline(Lra.NEVER))
                                .toList(),
                        tree.participants());
    }

    /** Ends each LRA whose participants and children have finished, and drops the participants of a finished tree. */
    static LraTree settle(LraTree tree, long now) {
        LraTree result = tree;
        for (Lra lra : tree.lras().reversed()) {
            if (lra.status().isEnding()) {
                result = result.replace(endIfFinished(result, lra, now));
            }
        }
        return isFinished(result) ? result.withParticipants(Stream.empty()) : result;
    }

    private static Lra endIfFinished(LraTree tree, Lra lra, long now) {
        List<LraStatus> children = tree.lras().stream()
                .filter(child -> lra.id().equals(child.parent()))
                .map(Lra::status)
                .toList();
        if (!children.stream().allMatch(LraStatus::hasEnded)
                || tree.participantsOf(lra.id()).anyMatch(participant -> participant.isOutstanding(lra.status()))) {
            return lra;
        }
        boolean failed = tree.participantsOf(lra.id()).anyMatch(Participant::hasFailed)
                || children.stream()
                        .anyMatch(child -> child.hasFailed()
                                && child.isClose() == lra.status().isClose());
        return lra.ended(failed, now);
    }

    /** Whether the tree needs neither a callback nor an operator. */
    static boolean isFinished(LraTree tree) {
        return tree.lras().stream().map(Lra::status).allMatch(status -> status.hasEnded() && !status.hasFailed())
                && CallbackPlan.pending(tree).isEmpty();
    }

    /** Returns the time of the next callback or deadline, or the end of a finished tree's retention. */
    static long dueAt(LraTree tree, Duration retention) {
        if (isFinished(tree)) {
            return tree.root().endedAt() + retention.toMillis();
        }
        return LongStream.concat(
                        tree.lras().stream().filter(Lra::isActive).mapToLong(Lra::deadline),
                        CallbackPlan.pending(tree).stream().mapToLong(LraCallback::dueAt))
                .min()
                .orElse(Lra.NEVER);
    }

    static Lra requireActive(LraTree tree, String id, String action) {
        Lra lra = tree.lra(id);
        if (!lra.isActive()) {
            throw LraException.wrongStatus(lra, action);
        }
        return lra;
    }
}
