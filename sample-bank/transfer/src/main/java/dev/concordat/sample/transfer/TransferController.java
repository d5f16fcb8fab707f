package dev.concordat.sample.transfer;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.IdempotencyKeyInUseException;
import dev.concordat.participant.IdempotencyKeyReusedException;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.sample.Problem;
import dev.concordat.sample.ProblemException;
import java.util.function.Supplier;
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
    private final GlobalTransactionTemplate transactions;
    private final Banks banks;
    private final TransferResponses responses;
    private final GlobalTransactionOptions options;

    TransferController(
            Transfers transfers,
            GlobalTransactionTemplate transactions,
            Banks banks,
            TransferResponses responses,
            TransferProperties properties) {
        this.transfers = transfers;
        this.transactions = transactions;
        this.banks = banks;
        this.responses = responses;
        this.options = GlobalTransactionOptions.DEFAULTS
                .withName("transfer")
                .withPrepare(properties.earlyPrepare() ? Prepare.ON_RETURN : Prepare.DEFAULT);
    }

    @PostMapping("/transfers")
    ResponseEntity<String> transfer(
            @RequestBody TransferRequest request,
            @RequestHeader(name = "Idempotency-Key", required = false) @Nullable String key) {
        return (key == null ? respond(() -> executeWithoutKey(request)) : executeOnce(request, key)).toEntity();
    }

    /** The outermost method selects the prepare mode, and an annotation cannot read it from a property. */
    private TransferResponse executeWithoutKey(TransferRequest request) {
        return options.prepare() == Prepare.DEFAULT
                ? execute(request)
                : transactions.execute(options, transaction -> execute(request));
    }

    private TransferResponse executeOnce(TransferRequest request, String key) {
        if (key.isBlank() || key.length() > MAX_KEY_LENGTH) {
            throw new ProblemException(
                    Problem.invalidRequest("An Idempotency-Key has 1 to " + MAX_KEY_LENGTH + " characters."));
        }
        var once = options.withIdempotencyKey(key, request.canonical());
        try {
            return executeAndStore(request, once);
        } catch (IdempotencyKeyInUseException e) {
            return responses.refused(Problems.requestInProgress());
        } catch (IdempotencyKeyReusedException e) {
            return responses.refused(Problems.keyReused());
        }
    }

    private TransferResponse executeAndStore(TransferRequest request, GlobalTransactionOptions once) {
        TransferResponse response = respond(() -> transactions.execute(once, transaction -> execute(request)));
        // An abort frees the key. This API repeats rejections too, so a second transaction stores them.
        return response.isRefusal() && response.isFinal()
                ? transactions.execute(once, transaction -> response)
                : response;
    }

    private TransferResponse execute(TransferRequest request) {
        return transfers.transfer(TransferOrder.of(request, banks.names()));
    }

    private TransferResponse respond(Supplier<TransferResponse> work) {
        try {
            return work.get();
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
