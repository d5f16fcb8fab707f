package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.TurnMarkers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Converts requested branches, and checks callback URLs against the allowed URLs. */
@Component
final class BranchRequestConverter {

    private final AllowedUrls allowed;

    BranchRequestConverter(AllowedUrls allowed) {
        this.allowed = allowed;
    }

    List<BranchSpec> convert(@Nullable List<BranchRequest> branches) {
        return branches == null
                ? List.of()
                : branches.stream().map(this::convert).toList();
    }

    BranchSpec convert(BranchRequest branch) {
        BranchId id = new BranchId(branch.branch());
        if (TurnMarkers.isMarker(id)) {
            throw Problem.INVALID_REQUEST.because("The id of branch " + id
                    + " is reserved, like all that begin with 'suspended.' or 'resumed.': choose another. To end or"
                    + " start a turn of a saga, send POST /v1/sagas/{id}/suspend or /resume.");
        }
        String callback = branch.callback();
        if (callback != null && branch.instance() != null) {
            throw Problem.INVALID_REQUEST.because("Branch " + branch.branch()
                    + " has both a callback and an instance. An instance is called at the URL with which it"
                    + " registered: remove either the callback or the instance.");
        }
        boolean step = BranchRequest.STEP.equals(branch.kind());
        if (step && branch.instance() != null) {
            throw Problem.INVALID_REQUEST.because("Branch " + branch.branch()
                    + " is a step, which commits immediately and cannot be held open: remove its instance.");
        }
        if (!step && branch.name() != null) {
            throw Problem.INVALID_REQUEST.because("Branch " + branch.branch()
                    + " has a name, which only the enlistment of a step can have: remove the name.");
        }
        return new BranchSpec(
                id,
                new ParticipantName(branch.participant()),
                callback == null ? null : requireAllowedUrl("The callback of branch " + branch.branch(), callback),
                branch.vote() == null ? null : Vote.fromWire(branch.vote()),
                branch.instance(),
                step,
                branch.name());
    }

    /** Returns the URL if it is allowed, and otherwise throws a problem. */
    String requireAllowedUrl(String subject, String url) {
        String refusal = allowed.refusalOf(url);
        if (refusal != null) {
            throw Problem.URL_NOT_ALLOWED.because(subject + " may not be called: " + refusal
                    + ". Nothing was stored; correct it, or have it added to concordat.participants.allowed-urls.");
        }
        return url;
    }
}
