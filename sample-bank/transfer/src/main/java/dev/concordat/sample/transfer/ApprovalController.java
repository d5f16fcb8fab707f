package dev.concordat.sample.transfer;

import dev.concordat.protocol.TransactionId;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Profile;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The REST API for transfers that wait for approval. The starter's exceptions bring their own status, such as 409 for a late approval. */
@RestController
@Profile("approvals")
class ApprovalController {

    private final Approvals approvals;
    private final Banks banks;

    ApprovalController(Approvals approvals, Banks banks) {
        this.approvals = approvals;
        this.banks = banks;
    }

    /**
     * The body of a rejection.
     *
     * @param reason why the transfer is rejected
     */
    record Rejection(@Nullable String reason) {}

    @PostMapping("/approvals")
    ResponseEntity<Approval> request(@RequestBody TransferRequest request) {
        String id = approvals.request(TransferOrder.of(request, banks.names()));
        return ResponseEntity.created(URI.create("/approvals/" + id)).body(approvals.find(id));
    }

    @GetMapping("/approvals/{id}")
    Approval find(@PathVariable TransactionId id) {
        return approvals.find(id.value());
    }

    @PostMapping("/approvals/{id}/approve")
    ResponseEntity<Void> approve(@PathVariable TransactionId id) {
        approvals.approve(id.value());
        return ResponseEntity.noContent().build();
    }

    @PostMapping("/approvals/{id}/reject")
    ResponseEntity<Void> reject(@PathVariable TransactionId id, @RequestBody Rejection body) {
        approvals.reject(id.value(), body.reason() == null ? "" : body.reason());
        return ResponseEntity.noContent().build();
    }
}
