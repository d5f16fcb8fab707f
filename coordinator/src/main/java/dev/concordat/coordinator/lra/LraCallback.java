package dev.concordat.coordinator.lra;

import java.util.Objects;

/** A request to one of a participant's links. */
record LraCallback(Lra lra, Participant participant, Relation relation) {

    String url() {
        return Objects.requireNonNull(participant.links().urls().get(relation));
    }

    long dueAt() {
        return participant.progress().retryAt();
    }

    boolean isCompleteOrCompensate() {
        return relation == Relation.COMPLETE || relation == Relation.COMPENSATE;
    }
}
