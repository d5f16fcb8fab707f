package dev.concordat.sample.transfer;

import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;

/**
 * The response to a transfer request. Retries with the same idempotency key receive it byte for byte.
 *
 * @param status HTTP status
 * @param body JSON body
 */
record TransferResponse(int status, String body) {

    ResponseEntity<String> toEntity() {
        var type = isRefusal() ? MediaType.APPLICATION_PROBLEM_JSON : MediaType.APPLICATION_JSON;
        var response = ResponseEntity.status(status).contentType(type);
        return (status == 503 ? response.header("Retry-After", "1") : response).body(body);
    }

    /** Whether this is an error response, which means that no money is known to have moved. */
    boolean isRefusal() {
        return status >= 400;
    }

    /** Whether a retry can never produce a different response, so that this one may be stored. */
    boolean isFinal() {
        return status < 500;
    }
}
