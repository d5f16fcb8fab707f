package dev.concordat.coordinator.lra;

import java.util.Objects;

/** A request to one of a participant's links. */
record LraCallback(Lra lra, Participant participant, Relation relation) {

    String url() {
        return Objects.requireNonNull(
                queriesLocation()
                        ? participant.progress().location()
                        : participant.links().urls().get(relation));
    }

    /** Whether the {@code Location} of a 202 response serves as the status link. */
    boolean queriesLocation() {
        return relation == Relation.STATUS && !participant.links().has(Relation.STATUS);
    }

    long dueAt() {
        return participant.progress().retryAt();
    }

    boolean isCompleteOrCompensate() {
        return relation == Relation.COMPLETE || relation == Relation.COMPENSATE;
    }
}
