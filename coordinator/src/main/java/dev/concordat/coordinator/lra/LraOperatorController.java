package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.action.OperatorActionLog;
import dev.concordat.coordinator.action.Operators;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.Command;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lets operators resolve LRAs that cannot finish. */
@RestController
@ConditionalOnLra
@RequestMapping(LraSettings.PATH + "/recovery")
final class LraOperatorController {

    private final LraStore store;
    private final OperatorActionLog actionLog;

    LraOperatorController(LraStore store, OperatorActionLog actionLog) {
        this.store = store;
        this.actionLog = actionLog;
    }

    /** Deletes a failed LRA together with the rest of its tree, all of which must have ended. */
    @DeleteMapping("/{lra}")
    ResponseEntity<Void> delete(@PathVariable String lra, HttpServletRequest request) {
        String id = LraIds.parse(lra);
        return recorded(
                "delete-lra",
                id,
                request,
                () -> store.delete(id, tree -> {
                    if (!tree.lra(id).status().hasFailed()) {
                        throw LraException.wrongStatus(tree.lra(id), "delete");
                    }
                    if (!tree.root().status().hasEnded()) {
                        throw LraException.wrongStatus(tree.root(), "delete a nested LRA of");
                    }
                }));
    }

    /** Stops the callbacks to a participant. It counts as failed unless it has completed or compensated. */
    @DeleteMapping("/{lra}/{participant}")
    ResponseEntity<Void> abandon(
            @PathVariable String lra, @PathVariable String participant, HttpServletRequest request) {
        String id = LraIds.parse(lra);
        return recorded(
                "abandon-participant",
                id,
                request,
                () -> store.update(id, tree -> {
                    if (tree.lra(id).isActive()) {
                        throw LraException.wrongStatus(tree.lra(id), "abandon a participant of");
                    }
                    Participant found = tree.participant(id, participant);
                    return tree.replace(found.with(found.progress()
                            .abandoned(found.isOutstanding(tree.lra(id).status()))));
                }));
    }

    private ResponseEntity<Void> recorded(String action, String id, HttpServletRequest request, Runnable change) {
        Command.RecordAction recorded = Operators.action(request, action, LraIds.topLevelOf(id), null);
        try {
            change.run();
        } catch (LraException refused) {
            actionLog.record(recorded, ActionResult.Kind.REFUSED, refused.getMessage());
            throw refused;
        }
        actionLog.record(recorded, ActionResult.Kind.DONE, null);
        return ResponseEntity.noContent().build();
    }
}
