package dev.concordat.coordinator.lra;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import java.util.function.BiFunction;
import org.springframework.stereotype.Component;

/** Executes the requests that close or cancel an LRA. */
@Component
@ConditionalOnLra
final class LraTerminator {

    private final LraStore store;
    private final LraSettings settings;

    LraTerminator(LraStore store, LraSettings settings) {
        this.store = store;
        this.settings = settings;
    }

    /** Applies the decision, and returns the LRA once only retries remain or the await limit has passed. */
    Lra end(String id, BiFunction<LraTree, String, LraTree> decision, HttpServletRequest request) {
        long deadline = System.nanoTime() + settings.awaitLimit().toNanos();
        LraTree decided = store.update(id, tree -> {
            if (!tree.root().isActive()) {
                return tree;
            }
            LraAccess.of(request).requireMember(tree, id);
            return decision.apply(withParticipantData(tree, id, request), id);
        });
        return store.awaitCallbacks(decided, deadline).lra(id);
    }

    /** Stores the data that a participant sends with the request that ends the LRA. */
    private static LraTree withParticipantData(LraTree tree, String id, HttpServletRequest request) {
        String data = LraHttp.participantData(request);
        String links = LraHttp.header(request, LraHeaders.PARTICIPANT_LINK);
        if (data.isEmpty() || links.isEmpty()) {
            return tree;
        }
        Optional<Participant> sender = tree.findParticipant(id, Links.parse(links));
        sender.ifPresent(LraAccess.of(request)::requireOwner);
        return sender.map(participant -> LraRules.update(tree, participant, participant.links(), data))
                .orElse(tree);
    }
}
