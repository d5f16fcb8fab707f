package dev.concordat.sample.transfer;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.sample.Problem;
import dev.concordat.sample.ProblemException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** The REST API of the transfer service. */
@RestController
class TransferController {

    private static final int MAX_KEY_LENGTH = 255;

    private final Transfers transfers;
    private final IdempotencyKeys keys;
    private final Banks banks;
    private final TransferResponses responses;

    TransferController(Transfers transfers, IdempotencyKeys keys, Banks banks, TransferResponses responses) {
        this.transfers = transfers;
        this.keys = keys;
        this.banks = banks;
        this.responses = responses;
    }

    @PostMapping("/transfers")
    ResponseEntity<String> transfer(
            @RequestBody TransferRequest request,
            @RequestHeader(name = "Idempotency-Key", required = false) @Nullable String key) {
        return (key == null ? execute(request, null) : executeOnce(request, key)).toEntity();
    }

    private TransferResponse executeOnce(TransferRequest request, String key) {
        if (key.isBlank() || key.length() > MAX_KEY_LENGTH) {
            throw new ProblemException(
                    Problem.invalidRequest("An Idempotency-Key has 1 to " + MAX_KEY_LENGTH + " characters."));
        }
        return switch (keys.claim(key, request.canonical())) {
            case Claim.Owned claim -> executeAndStore(request, claim);
            case Claim.Completed completed -> completed.response();
            case Claim.Busy busy -> responses.refused(Problems.requestInProgress());
            case Claim.Reused reused -> responses.refused(Problems.keyReused());
        };
    }

    private TransferResponse executeAndStore(TransferRequest request, Claim.Owned claim) {
        TransferResponse response = execute(request, claim);
        if (response.isRefusal() && response.isFinal()) {
            keys.storeResponse(claim, response);
        }
        return response;
    }

    private TransferResponse execute(TransferRequest request, Claim.@Nullable Owned claim) {
        try {
            return transfers.transfer(TransferOrder.of(request, banks.names()), claim);
        } catch (ProblemException e) {
            return responses.refused(e.problem());
        } catch (GlobalTransactionAbortedException e) {
            return responses.refused(
                    Problems.aborted(e.reason()).withTransaction(e.transaction().value()));
        } catch (BranchRefusedException e) {
            return responses.refused(Problems.aborted("it timed out, or a branch was refused")
                    .withTransaction(e.transaction().value()));
        } catch (UnknownOutcomeException e) {
            return responses.refused(
                    Problems.outcomeUnknown().withTransaction(e.transaction().value()));
        }
    }
}
