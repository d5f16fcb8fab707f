package dev.concordat.coordinator.lra;

import java.util.Objects;

/**
 * A participant or listener of one LRA.
 *
 * @param id the last path segment of its recovery URL
 * @param owner the principal that enlisted it, or empty for an anonymous caller
 * @param data returned to it with every callback
 */
record Participant(String id, String lra, String owner, Links links, String data, Progress progress) {

    Participant with(Progress newProgress) {
        return new Participant(id, lra, owner, links, data, newProgress);
    }

    /** Replaces the given links, and the data unless that is empty. Pending callbacks become due immediately. */
    Participant updated(Links newLinks, String newData) {
        Links merged = links.overriddenBy(newLinks);
        Progress kept = merged.equals(links) ? progress : progress.withLocation(null);
        return new Participant(id, lra, owner, merged, newData.isEmpty() ? data : newData, kept.dueNow());
    }

    int textLength() {
        return links.length()
                + data.length()
                + Objects.requireNonNullElse(progress.location(), "").length();
    }

    /** Whether it has yet to complete or compensate, given the status of its LRA. */
    boolean isOutstanding(LraStatus status) {
        return status.isEnding()
                && (progress.state() == Progress.State.PENDING || progress.state() == Progress.State.CALLED)
                && links.has(status.isClose() ? Relation.COMPLETE : Relation.COMPENSATE);
    }

    boolean hasFailed() {
        return progress.state() == Progress.State.FAILED;
    }
}
