package dev.concordat.coordinator.lra;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A participant as JSON, for operators. Its URL has no query, which may contain business data. */
record LraParticipantView(
        String recoveryUrl,
        String url,
        String state,
        int attempts,
        @Nullable String error) {

    static LraParticipantView of(LraTree tree, Participant participant) {
        Progress progress = participant.progress();
        return new LraParticipantView(
                tree.recoveryUrl(participant),
                participant.links().identity().replaceFirst("\\?.*", ""),
                progress.state().name().toLowerCase(Locale.ROOT),
                progress.attempts(),
                progress.error());
    }
}
